package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// The same rows in a native job and in one of DataX: here they are dirty, one example
// for each reason and the setting that helps; there they are changed and counted.
func TestSummaryShowsEachCause(t *testing.T) {
	folder := t.TempDir()
	in := filepath.Join(folder, "in.csv")
	if err := os.WriteFile(in, []byte("1,plain,2024-01-02\n2,a|b,2024-01-02\n3,x,2024-01-02 03:04:05\n4,c|d,20240102\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	text := `{%s "job": {"setting": {"errorLimit": {"record": 10}}, "content": [{
		"reader": {"name": "csv", "parameter": {"path": [%q], "fieldDelimiter": ",", "column": [{"index": 0, "name": "id", "type": "string"},
			{"index": 1, "name": "note", "type": "string"}, {"index": 2, "name": "day", "type": "string"}]}},
		"writer": {"name": "hdfswriter", "parameter": {"defaultFS": "file:///", "path": %q, "fileType": "text", "fieldDelimiter": "|", "writeMode": "append",
			"column": [{"name": "id", "type": "int"}, {"name": "note", "type": "string"}, {"name": "day", "type": "date"}]}}}]}}`
	native := weft(t, nil, "run", jobFile(t, fmt.Sprintf(text, `"weft": 1,`, in, filepath.Join(folder, "native"))))
	for _, part := range []string{
		`dirty      2 rows: column note: delimiter: "a|b" holds the field delimiter`, `"onDelimiter": "replace" in the writer`, `"escapeCrlf": true in the writer`,
		`dirty      1 row: column day: conversion: "2024`,
	} {
		if !strings.Contains(native.stdout, part) {
			t.Errorf("native: no %q in\n%s%s", part, native.stdout, native.stderr)
		}
	}
	old := jobFile(t, fmt.Sprintf(text, "", in, filepath.Join(folder, "old")))
	flinkx := weft(t, nil, "run", old, "--dialect", "flinkx", "-o", "json")
	var r job.Result
	if err := json.Unmarshal([]byte(flinkx.stdout), &r); err != nil {
		t.Fatalf("%v\n%s%s", err, flinkx.stdout, flinkx.stderr)
	}
	want := []plugins.Adjustment{
		{Column: "note", Change: "written with the field delimiter in it, see onDelimiter", Values: 2, Before: "a|b"},
		{Column: "day", Change: "cut to the day", Values: 1, Before: "2024-01-02 03:04:05", After: "2024-01-02"},
		{Column: "day", Change: "read as a date", Values: 1, Before: "20240102", After: "2024-01-02"},
	}
	if diff := cmp.Diff(want, r.Adjusted); diff != "" || r.AdjustedValues != 4 || r.RowsDirty != 0 {
		t.Errorf("%d values, %d dirty rows, changes (-want +got):\n%s", r.AdjustedValues, r.RowsDirty, diff)
	}
}
