package sqlapply_test

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	kit "github.com/weft-hadoop/weft/internal/sql/sqltarget/sqltargettest"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// openAudit audits a table whose row 4 is marked as deleted. It ignores some columns.
func openAudit(t *testing.T, skipped ...int) (changelog.AuditedTable, []plugins.Column) {
	t.Helper()
	m := kit.NewMirror(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT, deleted_at DATETIME)")
	m.Settings = `{"sync": {"deletes": "mark"}}`
	m.Sync("t")
	m.Target.Exec("INSERT INTO t VALUES (1, 'a', NULL), (2, 'b', NULL), (3, NULL, NULL), (4, 'd', '2020-01-01 00:00:00'), (9, 'extra', NULL)")
	r := m.Plan("t")
	w := r.NewWriter()
	audit, err := w.OpenAudit(t.Context(), w, skipped)
	kit.Must(t, err)
	t.Cleanup(audit.Close)
	return audit, r.Setup.Columns
}

func TestAuditSaysHowEachRowDiffers(t *testing.T) {
	source := []string{"1|a|NULL", "2|B|NULL", "3||NULL", "4|d|NULL", "5|e|NULL", "NULL|f|NULL"}
	for _, c := range []struct {
		name    string
		skipped []int
		want    []changelog.Match
	}{
		{"all columns", nil, []changelog.Match{changelog.Equal, changelog.Changed, changelog.Changed, changelog.Missing, changelog.Missing, changelog.Refused}},
		{"without v", []int{1}, []changelog.Match{changelog.Equal, changelog.Equal, changelog.Equal, changelog.Missing, changelog.Missing, changelog.Refused}},
	} {
		audit, columns := openAudit(t, c.skipped...)
		for _, isRange := range []bool{true, false} {
			matches, err := audit.Compare(t.Context(), batchOf(t, columns, source...), isRange)
			if err != nil || !slices.Equal(matches, c.want) {
				t.Errorf("%s, as a range %t: the matches are %v, %v; want %v", c.name, isRange, matches, err, c.want)
			}
		}
	}
}

func keysOf(values ...string) (keys []string) {
	for _, value := range values {
		keys = append(keys, string(rowkey.JoinKey(value)))
	}
	return keys
}

func TestAuditListsTheKeysOfLiveRows(t *testing.T) {
	ctx := t.Context()
	audit, columns := openAudit(t)
	wantKeys := func(what string, keys []string, want ...string) {
		t.Helper()
		if !slices.Equal(slices.Sorted(slices.Values(keys)), keysOf(want...)) {
			t.Errorf("%s: the keys are %q; want %q", what, keys, want)
		}
	}

	keys, err := audit.Existing(ctx, batchOf(t, columns[:1], "1", "4", "5", "9"))
	kit.Must(t, err)
	wantKeys("existing", keys, "1", "9")

	bounds := keysOf("1", "9")
	keys, _, err = audit.KeysBetween(ctx, bounds[0], bounds[1], 10)
	kit.Must(t, err)
	wantKeys("after 1, up to 9", keys, "2", "3", "9")
	if _, ok, err := audit.KeysBetween(ctx, "", "", 3); ok || err != nil {
		t.Errorf("a range with too many keys is accepted: %t, %v", ok, err)
	}

	keys, cursor, err := audit.ListKeys(ctx, nil, 3)
	kit.Must(t, err)
	wantKeys("the first page", keys, "1", "2", "3")
	keys, cursor, err = audit.ListKeys(ctx, cursor, 3)
	kit.Must(t, err)
	wantKeys("the last page", keys, "9")
	if cursor != nil {
		t.Errorf("the last page has the cursor %q", cursor)
	}
}
