// Quorate from Go, with the client that oapi-codegen makes from openapi.yaml. Its argument is the URL of a node.
package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"

	"example/quorate"
)

var ctx = context.Background()

func statement(sql string, params ...any) quorate.Statement {
	var list quorate.Parameters = params
	return quorate.Statement{Sql: sql, Params: &list}
}

// One transaction. Its key makes it happen once, however often it is sent.
func write(node *quorate.ClientWithResponses, key string, statements ...quorate.Statement) *quorate.PostTransactionResponse {
	response, err := node.PostTransactionWithResponse(ctx, &quorate.PostTransactionParams{IdempotencyKey: &key},
		quorate.TransactionRequest{Statements: statements})
	must(err)
	return response
}

// Calls `use` with each row of a result of any size. The client's methods without "WithResponse" return the plain
// response, which can be read while it arrives.
func stream(node *quorate.ClientWithResponses, sql string, use func(row []any)) {
	response, err := node.PostQuery(ctx, nil, quorate.QueryRequest{Sql: sql},
		func(_ context.Context, request *http.Request) error {
			request.Header.Set("Accept", "application/x-ndjson")
			return nil
		})
	must(err)
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		log.Fatal(response.Status)
	}
	lines := json.NewDecoder(response.Body)
	lines.UseNumber() // keeps all digits of integers
	for {
		var line any
		must(lines.Decode(&line)) // fails if the stream was cut off
		switch line := line.(type) {
		case []any:
			use(line)
		case map[string]any: // the columns, the end, or the problem for which the stream was cut off
			if line["error"] != nil {
				log.Fatal(line["error"])
			}
			if line["end"] == true {
				return
			}
		}
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	node, err := quorate.NewClientWithResponses(os.Args[1])
	must(err)

	created := write(node, rand.Text(), statement(
		"CREATE TABLE account (id INTEGER PRIMARY KEY, owner TEXT, balance INTEGER, version INTEGER)"))
	if created.JSON200 == nil {
		log.Fatalf("%s", created.Body)
	}
	fmt.Println("created account")

	key := rand.Text()
	insert := statement("INSERT INTO account VALUES (?, ?, ?, 1), (?, ?, ?, 1)", 1, "Ada", 100, 2, "Grace", 50)
	receipt := write(node, key, insert).JSON200
	fmt.Println("inserted", receipt.Results[0].RowsAffected)

	// Somebody else has changed the row since this version of it was read.
	conflict := write(node, rand.Text(), statement(
		"UPDATE account SET balance = 0, version = version + 1 WHERE id = ? AND version = ?", 1, 7))
	if problem := conflict.ApplicationproblemJSON409; problem != nil {
		fmt.Printf("refused: %s, %s\n", problem.Code, problem.Outcome)
	}

	version := `"1"`
	patched, err := node.PatchRowWithResponse(ctx, "account", "1", &quorate.PatchRowParams{IfMatch: &version},
		quorate.Row{"balance": 70})
	must(err)
	fmt.Println("patched to version", (*patched.JSON200)["version"])

	// JSON numbers become float64, which loses digits above 2^53; strings do not.
	integers := quorate.PostQueryParamsIntegers("string")
	answer, err := node.PostQueryWithResponse(ctx, &quorate.PostQueryParams{Integers: &integers},
		quorate.QueryRequest{Sql: "SELECT owner, balance FROM account ORDER BY id"})
	must(err)
	for _, row := range answer.JSON200.Rows {
		fmt.Println(row.([]any)...)
	}

	count := 0
	stream(node, "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 200000) SELECT i FROM n",
		func([]any) { count++ })
	fmt.Println("streamed", count, "rows")

	if again := write(node, key, insert).JSON200; again.TransactionId == receipt.TransactionId {
		fmt.Println("sent again: the same transaction")
	}
}
