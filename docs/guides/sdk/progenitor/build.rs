//! Makes the client from openapi.yaml, which lies beside this file.

use progenitor::{GenerationSettings, Generator, InterfaceStyle};
use serde_yaml::{Mapping, Value};

const FILE: &str = "application/octet-stream";
const JSON: &str = "application/json";
const PROBLEM: &str = "application/problem+json";

fn main() {
    println!("cargo:rerun-if-changed=openapi.yaml");
    let text = std::fs::read_to_string("openapi.yaml")
        .expect("openapi.yaml, from a server or the repository");
    let mut document: Value = serde_yaml::from_str(&text).unwrap();
    simplify(&mut document);
    let document = serde_yaml::from_value(document).unwrap();
    let settings = GenerationSettings::default()
        .with_interface(InterfaceStyle::Builder)
        .clone();
    let tokens = Generator::new(&settings)
        .generate_tokens(&document)
        .unwrap();
    let code = prettyplease::unparse(&syn::parse2(tokens).unwrap());
    std::fs::write(
        format!("{}/quorate.rs", std::env::var("OUT_DIR").unwrap()),
        code,
    )
    .unwrap();
}

/// Progenitor knows one type for each body, and one for the errors of an operation. So this keeps
/// JSON alone, makes each error a `Problem`, and leaves out what is for libSQL's clients and what
/// takes text other than JSON, such as `/v1/ingest`.
fn simplify(document: &mut Value) {
    for operations in document["paths"].as_mapping_mut().unwrap().values_mut() {
        let operations = operations.as_mapping_mut().unwrap();
        operations.retain(|_, operation| operation["tags"][0] != "libSQL" && is_known(operation));
        operations.values_mut().for_each(simplify_operation);
    }
    let responses = document["components"]["responses"]
        .as_mapping_mut()
        .unwrap();
    responses.values_mut().for_each(keep_json);
}

fn is_known(operation: &Value) -> bool {
    let content = operation.get("requestBody").map(|body| &body["content"]);
    content.is_none_or(|types| {
        let is_one = types.as_mapping().unwrap().len() == 1;
        types.get(JSON).is_some() || (is_one && types.get(FILE).is_some())
    })
}

fn simplify_operation(operation: &mut Value) {
    // Progenitor cannot read `params` of GET /v1/query. `bind` does the same.
    if let Some(Value::Sequence(parameters)) = operation.get_mut("parameters") {
        parameters.retain(|parameter| parameter.get("content").is_none());
    }
    if let Some(body) = operation.get_mut("requestBody") {
        keep_json(body);
    }
    let responses = operation["responses"].as_mapping_mut().unwrap();
    let error = responses.remove("default").unwrap();
    responses.retain(|status, _| status.as_str().unwrap().starts_with('2'));
    responses.insert("4XX".into(), error.clone());
    responses.insert("5XX".into(), error);
}

fn keep_json(body: &mut Value) {
    let Some(content) = body.get_mut("content").and_then(Value::as_mapping_mut) else {
        return;
    };
    if let Some(json) = content.remove(JSON).or_else(|| content.remove(PROBLEM)) {
        *content = Mapping::from_iter([(JSON.into(), json)]);
    }
}
