package main

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"strings"
)

var _ = register("uiwizard", uiWizardCases)

const uiTables, uiColumns = 20_000, 500

// uiWizardCases measure the steps tables and columns of a large database, after their first load.
func uiWizardCases(ctx context.Context, p *place) ([]testCase, error) {
	d, err := p.startDatabases(ctx, tinyRows)
	if err != nil {
		return nil, err
	}
	columns, tables := "id INT PRIMARY KEY", p.scaled(uiTables)
	for i := 1; i < uiColumns; i++ {
		columns += fmt.Sprintf(", c%d INT", i)
	}
	statements := []string{"SET GLOBAL sync_frm = 0", "CREATE DATABASE large", "CREATE DATABASE " + target, "CREATE TABLE large.wide (" + columns + ")"}
	for i := int64(1); i < tables; i++ {
		statements = append(statements, fmt.Sprintf("CREATE TABLE large.t%d (id INT PRIMARY KEY) ENGINE = MEMORY", i))
	}
	if err := d.exec(ctx, statements...); err != nil {
		return nil, err
	}
	if err := os.Mkdir(p.out("home"), 0o700); err != nil {
		return nil, err
	}
	v, err := p.startUI(ctx, p.out("home"))
	job := `{"weft":1,"job":{"content":[{"reader":` + d.side("large", "") + `,"writer":` + d.side(target, "") + `,"tables":[{"match":"*"}]}]}}`
	step := func(name, title, step, want string, form url.Values) testCase {
		form.Set("draft", "bench")
		form.Set("text", job)
		post := func(ctx context.Context) error {
			page, err := v.Post(ctx, "/editor/"+step, form)
			if err == nil && !strings.Contains(page, want) {
				err = fmt.Errorf("the step lacks %s: %.2000s", want, page)
			}
			return err
		}
		return testCase{name: name, title: title, before: post, request: post}
	}
	of, last := fmt.Sprintf(" of %d tables", tables), fmt.Sprint("t", tables-1)
	return []testCase{
		step("tables", "a page"+of, "tables", `data-table="t1"`, url.Values{}),
		step("search", "a search"+of, "tables", `data-table="`+last, url.Values{"search": {last}}),
		step("choose", "leaving out one"+of, "tables", "data-new-text", url.Values{"act": {"choose"}, "subject": {"t1"}, "value": {"false"}}),
		step("columns", "a page of 500 columns", "columns", `data-column="c1"`, url.Values{"table": {"wide"}, "tableSearch": {"wide"}}),
		step("column", "a search of 500 columns", "columns", `data-column="c499"`, url.Values{"table": {"wide"}, "tableSearch": {"wide"}, "search": {"c499"}}),
	}, err
}
