package sqldb_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	kit "github.com/weft-hadoop/weft/internal/sql/sqltarget/sqltargettest"
	"github.com/weft-hadoop/weft/plugins"
)

func TestSwapRecordComparesAndSets(t *testing.T) {
	ctx, f := t.Context(), kit.NewFile(t)
	first, second := f.Database("a", kit.NewSetup("first")), f.Database("a", kit.NewSetup("second"))
	kit.Must(t, f.Database("b", kit.NewSetup("other")).SwapRecord(ctx, plugins.RecordChange{New: "other"}))
	for _, step := range []struct {
		name   string
		db     *sqldb.Database
		change plugins.RecordChange
		want   error
		stored string
	}{
		{"a record that the table lacks", first, plugins.RecordChange{Old: "1", New: "2"}, plugins.ErrRecordChanged, ""},
		{"the first record", first, plugins.RecordChange{New: "1"}, nil, "1"},
		{"the first record of another run", second, plugins.RecordChange{New: "lost"}, plugins.ErrRecordChanged, "1"},
		{"the next record", second, plugins.RecordChange{Old: "1", New: "2"}, nil, "2"},
		{"an outdated record", first, plugins.RecordChange{Old: "1", New: "lost"}, plugins.ErrRecordChanged, "2"},
	} {
		if err := step.db.SwapRecord(ctx, step.change); !errors.Is(err, step.want) {
			t.Errorf("%s: the error is %v, want %v", step.name, err, step.want)
		}
		if record, err := first.LoadRecord(ctx, false); err != nil || record.Text != step.stored {
			t.Errorf("%s: the record is %q, %v; want %q", step.name, record.Text, err, step.stored)
		}
	}
	f.Want("SELECT name, position FROM _weft_synced", "a|2", "b|other")
}

func TestRecordTellsWhetherWeftHasCreatedTheTable(t *testing.T) {
	m := kit.NewMirror(t, "CREATE TABLE created (id INTEGER PRIMARY KEY)", "CREATE TABLE users (id INTEGER PRIMARY KEY)")
	m.Target.Exec("CREATE TABLE users (id INTEGER PRIMARY KEY)")
	for table, want := range map[string]bool{"created": true, "users": false} {
		m.Sync(table)
		record, err := m.Target.Database(table, kit.NewSetup("without a plan")).LoadRecord(t.Context(), false)
		if err != nil || record.IsCreated != want {
			t.Errorf("table %s has the record %+v, %v", table, record, err)
		}
	}
}

func TestChangeRecordsEditsOnlyTheSelectedOnes(t *testing.T) {
	ctx, f := t.Context(), kit.NewFile(t)
	db := f.Database("a", kit.NewSetup("run"))
	kit.Must(t, db.WriteList(ctx, sqldb.SyncedTable, map[sqlconn.Table]string{{Name: "a"}: "a at 1", {Name: "b"}: "b at 1", {Name: "c"}: "c at 1"}))

	kit.Must(t, db.ReplaceInRecords(ctx, []string{"a", "c"}, "at 1", "at 2"))
	f.Want("SELECT name, position FROM _weft_synced", "a|a at 2", "b|b at 1", "c|c at 2")

	kit.Must(t, db.ChangeRecords(ctx, changelog.RecordEdit{Part: "at 1", Change: strings.ToUpper}))
	f.Want("SELECT name, position FROM _weft_synced", "a|a at 2", "b|B AT 1", "c|c at 2")
}
