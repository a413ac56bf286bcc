//! Quorate from Rust, with the client that openapi-generator makes from openapi.yaml.
//! Its argument is the URL of a node.

use std::collections::HashMap;
use std::error::Error;

use quorate_client::apis::configuration::Configuration;
use quorate_client::apis::data_api::{self, PostTransactionError};
use quorate_client::apis::{self, tables_api};
use quorate_client::models::{
    Problem, QueryRequest, Statement, TransactionReceipt, TransactionRequest,
};
use serde_json::{json, Value};
use uuid::Uuid;

fn statement(sql: &str, params: Value) -> Statement {
    Statement {
        params: Some(Some(params)),
        ..Statement::new(sql.to_string())
    }
}

/// One transaction. Its key makes it happen once, however often it is sent.
async fn write(
    node: &Configuration,
    key: Uuid,
    statement: Statement,
) -> Result<TransactionReceipt, apis::Error<PostTransactionError>> {
    let request = TransactionRequest::new(vec![statement]);
    data_api::post_transaction(node, request, Some(&key.to_string()), None, None).await
}

/// What the server says is wrong; none if it did not respond.
fn problem_of<T>(error: &apis::Error<T>) -> Option<Problem> {
    match error {
        apis::Error::ResponseError(response) => serde_json::from_str(&response.content).ok(),
        _ => None,
    }
}

/// Calls `take` with each row of a result of any size. The generated client would read all of it
/// before it returns, so this is a plain request to the same server.
async fn stream(
    node: &Configuration,
    sql: &str,
    mut take: impl FnMut(Vec<Value>),
) -> Result<(), Box<dyn Error>> {
    let request = node
        .client
        .post(format!("{}/v1/query", node.base_path))
        .header("Accept", "application/x-ndjson");
    let body = serde_json::to_vec(&QueryRequest::new(sql.to_string()))?;
    let mut response = request
        .header("Content-Type", "application/json")
        .body(body)
        .send()
        .await?
        .error_for_status()?;
    let mut rest = Vec::new();
    while let Some(chunk) = response.chunk().await? {
        rest.extend_from_slice(&chunk);
        let complete = rest
            .iter()
            .rposition(|&byte| byte == b'\n')
            .map_or(0, |end| end + 1);
        for line in serde_json::Deserializer::from_slice(&rest[..complete]).into_iter::<Value>() {
            match line? {
                Value::Array(row) => take(row),
                line if line["end"] == true => return Ok(()),
                line if !line["error"].is_null() => return Err(line["error"].to_string().into()),
                _columns => {}
            }
        }
        rest.drain(..complete);
    }
    Err("the result was cut off".into())
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let url = std::env::args().nth(1).expect("the URL of a node");
    let node = &Configuration {
        base_path: url,
        ..Configuration::default()
    };

    let create = "CREATE TABLE account
        (id INTEGER PRIMARY KEY, owner TEXT, balance INTEGER, version INTEGER)";
    write(node, Uuid::new_v4(), statement(create, json!([]))).await?;
    println!("created account");

    let key = Uuid::new_v4();
    let insert = "INSERT INTO account VALUES (?, ?, ?, 1), (?, ?, ?, 1)";
    let insert = statement(insert, json!([1, "Ada", 100, 2, "Grace", 50]));
    let receipt = write(node, key, insert.clone()).await?;
    println!("inserted {}", receipt.results[0].rows_affected);

    // Somebody else has changed the row since this version of it was read.
    let update =
        "UPDATE account SET balance = 0, version = version + 1 WHERE id = ? AND version = ?";
    if let Err(error) = write(node, Uuid::new_v4(), statement(update, json!([1, 7]))).await {
        let problem = problem_of(&error).ok_or(error)?;
        println!("refused: {:?}, {:?}", problem.code, problem.outcome);
    }

    let change = HashMap::from([("balance".to_string(), json!(70))]);
    let row = tables_api::patch_row(
        node,
        "account",
        "1",
        change,
        Some("\"1\""),
        None,
        None,
        None,
        None,
        None,
    )
    .await?;
    println!("patched to version {}", row["version"]);

    let request = QueryRequest::new("SELECT owner, balance FROM account ORDER BY id".to_string());
    for row in data_api::post_query(node, request, None, None).await?.rows {
        println!("{} {}", row[0], row[1]);
    }

    let numbers = "WITH RECURSIVE n(i) AS
        (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 200000) SELECT i FROM n";
    let mut count = 0;
    stream(node, numbers, |_row| count += 1).await?;
    println!("streamed {count} rows");

    if write(node, key, insert).await?.transaction_id == receipt.transaction_id {
        println!("sent again: the same transaction");
    }
    Ok(())
}
