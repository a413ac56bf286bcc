//! Quorate from Rust, with the client that progenitor makes from openapi.yaml.
//! Its argument is the URL of a node.

use std::error::Error;

use progenitor_client::ClientInfo;
use quorate::types::{self, Parameters, Problem, QueryRequest, Statement, TransactionReceipt};
use quorate::Client;
use serde_json::{json, Value};
use uuid::Uuid;

#[allow(dead_code, unused_imports)]
mod quorate {
    include!(concat!(env!("OUT_DIR"), "/quorate.rs"));
}

fn statement(sql: &str, params: Value) -> Statement {
    Statement::builder()
        .sql(sql)
        .params(Parameters(params))
        .try_into()
        .unwrap()
}

/// One transaction. Its key makes it happen once, however often it is sent.
async fn write(
    node: &Client,
    key: Uuid,
    statement: Statement,
) -> Result<TransactionReceipt, progenitor_client::Error<Problem>> {
    let request = node.post_transaction().idempotency_key(key.to_string());
    Ok(request
        .body_map(|body| body.statements([statement]))
        .send()
        .await?
        .into_inner())
}

/// Calls `take` with each row of a result of any size. The generated client asks for JSON, so this
/// is a plain request to the same server.
async fn stream(
    node: &Client,
    sql: &str,
    mut take: impl FnMut(Vec<Value>),
) -> Result<(), Box<dyn Error>> {
    let query: QueryRequest = QueryRequest::builder().sql(sql).try_into()?;
    let request = node
        .client()
        .post(format!("{}/v1/query", node.baseurl()))
        .json(&query);
    let mut response = request
        .header("Accept", "application/x-ndjson")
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
    let node = &Client::new(&std::env::args().nth(1).expect("the URL of a node"))?;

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
    match write(node, Uuid::new_v4(), statement(update, json!([1, 7]))).await {
        Err(progenitor_client::Error::ErrorResponse(problem)) => {
            println!("refused: {}, {}", problem.code, problem.outcome)
        }
        other => drop(other?),
    }

    let change = [("balance".to_string(), types::Value(json!(70)))];
    let request = node.patch_row().table("account").id("1").if_match("\"1\"");
    let row = request
        .body(std::collections::HashMap::from(change))
        .send()
        .await?;
    println!("patched to version {}", *row["version"]);

    let request = node
        .post_query()
        .body_map(|body| body.sql("SELECT owner, balance FROM account ORDER BY id"));
    for row in &request.send().await?.rows {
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
