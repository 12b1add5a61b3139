package monitor

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

func TestNoticeNamesEachChangeOfATargetOnce(t *testing.T) {
	m := &Monitor{columns: map[string]map[string]string{"a": {"n": "int"}}}
	r := &job.Result{StaleTargets: job.StaleTargets{DroppedTables: []string{"d"}}, Tables: []job.TableResult{
		{Table: "a", SchemaChanges: &plugins.SchemaChanges{Steps: []string{`column "n" is new`}}},
		{Table: "b", SchemaChanges: &plugins.SchemaChanges{Steps: []string{"the key is (n)"}, IsRebuilt: true}},
		{Table: "c", SchemaChanges: job.OnlyStale([]string{"old"})},
	}}
	got, _ := m.schemaChanges(&checkpoint.Notices{Columns: map[string]map[string]string{"a": {}}}, r)
	want := []string{"column a.n is new: int", "the target of b is rebuilt", "the target of b: the key is (n)", "the target d is dropped"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
