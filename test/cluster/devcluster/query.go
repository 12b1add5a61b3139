package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
)

var errNoStatement = errors.New("no statement: give each as one argument")

// queryDatabase runs statements in one session of the database, and prints their rows.
func queryDatabase(ctx context.Context, h home, statements []string) error {
	if len(statements) == 0 {
		return errNoStatement
	}
	s, err := h.read()
	if err != nil {
		return err
	}
	db, err := sql.Open("mysql", s.DSN)
	if err != nil {
		return err
	}
	defer db.Close()
	session, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer session.Close()
	for _, statement := range statements {
		if err := printQuery(ctx, session, statement); err != nil {
			return err
		}
	}
	return nil
}

func printQuery(ctx context.Context, session *sql.Conn, statement string) error {
	result, err := session.QueryContext(ctx, statement)
	if err != nil {
		return err
	}
	defer result.Close()
	names, err := result.Columns()
	if err != nil {
		return err
	}
	var rows [][]*string
	for result.Next() {
		row, targets := make([]*string, len(names)), make([]any, len(names))
		for i := range row {
			targets[i] = &row[i]
		}
		if err := result.Scan(targets...); err != nil {
			return err
		}
		rows = append(rows, row)
	}
	if err := result.Err(); err != nil {
		return err
	}
	return printTable(names, rows)
}

// queryHive runs statements in one session of HiveServer2, and prints their rows.
func queryHive(ctx context.Context, h home, statements []string) error {
	if len(statements) == 0 {
		return errNoStatement
	}
	s, err := h.read()
	if err != nil {
		return err
	}
	if s.HiveServer == "" {
		return errors.New("no Hive runs: stop the servers with devcluster down, and start them with devcluster up --hive")
	}
	address, err := hiveserver.ParseURL(s.HiveServer)
	if err != nil {
		return err
	}
	session, err := hiveserver.Open(ctx, hiveserver.Options{URL: address, User: s.User, ConnectTimeout: 5 * time.Minute})
	if err != nil {
		return err
	}
	defer session.Close()
	for _, statement := range statements {
		result, err := session.Query(ctx, statement)
		if err != nil {
			return err
		}
		var names []string
		for _, column := range result.Columns {
			names = append(names, column.Name[strings.LastIndex(column.Name, ".")+1:]) // without the table
		}
		if err := printTable(names, result.Rows); err != nil {
			return err
		}
	}
	return nil
}

// printTable prints rows in aligned columns. It prints nothing for a statement without a result.
func printTable(names []string, rows [][]*string) error {
	if len(names) == 0 {
		return nil
	}
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, strings.Join(names, "\t"))
	for _, row := range rows {
		texts := make([]string, len(row))
		for i, value := range row {
			if texts[i] = "NULL"; value != nil {
				texts[i] = *value
			}
		}
		fmt.Fprintln(w, strings.Join(texts, "\t"))
	}
	return w.Flush()
}
