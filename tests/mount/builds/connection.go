// connection DRIVER FILE TIMEOUT_S is like ../connection.py, with modernc.org/sqlite ("sqlite") or
// ncruces/go-sqlite3 ("sqlite3").
package main

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	ncruces "github.com/ncruces/go-sqlite3"
	_ "github.com/ncruces/go-sqlite3/driver"
	modernc "modernc.org/sqlite"
)

func run(database *sql.DB, text string) (any, error) {
	rows, err := database.Query(text)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	columns, err := rows.Columns()
	result := [][]any{}
	for err == nil && rows.Next() {
		row := make([]any, len(columns))
		for i := range row {
			row[i] = new(any)
		}
		err = rows.Scan(row...)
		result = append(result, row)
	}
	return result, errors.Join(err, rows.Err())
}

func describe(err error) string {
	var code ncruces.ErrorCode
	var other *modernc.Error
	if !errors.As(err, &code) && errors.As(err, &other) {
		code = ncruces.ErrorCode(other.Code() & 0xff)
	}
	names := map[ncruces.ErrorCode]string{ncruces.ERROR: "ERROR", ncruces.BUSY: "BUSY", ncruces.IOERR: "IOERR"}
	return fmt.Sprintf("SQLITE_%s: %v", names[code], err)
}

func main() {
	timeout, err := time.ParseDuration(os.Args[3] + "s")
	if err != nil {
		log.Fatal(err)
	}
	database, err := sql.Open(os.Args[1], fmt.Sprintf("file:%s?_pragma=busy_timeout(%d)", os.Args[2], timeout.Milliseconds()))
	if err != nil {
		log.Fatal(err)
	}
	database.SetMaxOpenConns(1)
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for text := ""; input.Decode(&text) == nil; {
		result, err := run(database, text)
		if err != nil {
			result = describe(err)
		}
		if err := output.Encode(result); err != nil {
			log.Fatal(err)
		}
	}
}
