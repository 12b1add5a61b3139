package sqldb_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	kit "github.com/weft-hadoop/weft/internal/sql/sqltarget/sqltargettest"
	"github.com/weft-hadoop/weft/plugins"
)

func tablesNamed(names ...string) (tables []sqlconn.Table) {
	for _, name := range names {
		tables = append(tables, sqlconn.Table{Name: name})
	}
	return tables
}

func TestListHasOneTextForEachTable(t *testing.T) {
	ctx, f := t.Context(), kit.NewFile(t)
	db := f.Database("a", kit.NewSetup("run"))
	texts, err := db.ReadList(ctx, sqldb.CutoverTable, tablesNamed("a"))
	if err != nil || len(texts) > 0 {
		t.Fatalf("a missing list has %v, %v", texts, err)
	}
	f.WantTables()

	kit.Must(t, db.WriteList(ctx, sqldb.CutoverTable, map[sqlconn.Table]string{{Name: "a"}: "closed", {Name: "b"}: "closed"}))
	kit.Must(t, db.WriteList(ctx, sqldb.CutoverTable, map[sqlconn.Table]string{{Name: "b"}: "done"}))
	f.Want("SELECT name, mark FROM _weft_cutover", "a|closed", "b|done")
	texts, err = db.ReadList(ctx, sqldb.CutoverTable, tablesNamed("a"))
	if want := (map[sqlconn.Table]string{{Name: "a"}: "closed", {Name: "b"}: "done"}); err != nil || !maps.Equal(texts, want) {
		t.Errorf("the list has %v, %v; want %v", texts, err, want)
	}

	kit.Must(t, db.RemoveFromList(ctx, sqldb.CutoverTable, tablesNamed("a")))
	f.Want("SELECT name FROM _weft_cutover", "b")
	for range 2 {
		kit.Must(t, db.RemoveFromList(ctx, sqldb.CutoverTable, tablesNamed("b")))
		f.WantTables()
	}
}

func TestListIsWrittenInOneTransaction(t *testing.T) {
	ctx, f := t.Context(), kit.NewFile(t)
	db := f.Database("a", kit.NewSetup("run"))
	texts := map[sqlconn.Table]string{}
	for i := range 450 { // several statements
		texts[sqlconn.Table{Name: fmt.Sprint("t", i)}] = "old"
	}
	kit.Must(t, db.WriteList(ctx, sqldb.SyncedTable, texts))

	f.Exec("CREATE TRIGGER full BEFORE INSERT ON _weft_synced WHEN new.name = 't7' BEGIN SELECT RAISE(ABORT, 'full'); END")
	for table := range texts {
		texts[table] = "new"
	}
	if err := db.WriteList(ctx, sqldb.SyncedTable, texts); err == nil {
		t.Error("the refused row causes no error")
	}
	f.Want("SELECT position, COUNT(*) FROM _weft_synced GROUP BY 1", "old|450")
}

// syncTwoTables returns a mirror whose tables a and b have a design and a record.
func syncTwoTables(t *testing.T) *kit.Mirror {
	m := kit.NewMirror(t, "CREATE TABLE a (id INTEGER PRIMARY KEY)", "CREATE TABLE b (id INTEGER PRIMARY KEY)", "INSERT INTO a VALUES (1)")
	for _, table := range []string{"a", "b"} {
		kit.Must(t, m.Sync(table).NewWriter().SwapRecord(t.Context(), plugins.RecordChange{New: "of " + table}))
	}
	return m
}

func TestForgetTablesDropsWhatNoOtherJobUses(t *testing.T) {
	ctx, f := t.Context(), syncTwoTables(t).Target
	db := f.Database("a", kit.NewSetup("retire"))
	kit.Must(t, db.WriteList(ctx, sqldb.CutoverTable, map[sqlconn.Table]string{{Name: "a"}: "done"}))

	kit.Must(t, db.ForgetTables(ctx, tablesNamed("a")))
	f.Want("SELECT name FROM _weft_created", "b")
	f.Want("SELECT name FROM _weft_synced", "b")
	f.WantTables("a", "b", "_weft_checkpoint", "_weft_created", "_weft_cutover", "_weft_synced")

	for range 2 {
		kit.Must(t, db.ForgetTables(ctx, tablesNamed("b")))
		f.WantTables("a", "b", "_weft_cutover")
	}
	f.Want("SELECT * FROM a", "1")
}

func TestForgetTablesKeepsTheCheckpointsOfAnUnfinishedRun(t *testing.T) {
	m := kit.NewMirror(t, "CREATE TABLE a (id INTEGER PRIMARY KEY)", "CREATE TABLE b (id INTEGER PRIMARY KEY)", "INSERT INTO b VALUES (1)")
	m.Sync("a")
	unfinished := m.Stage("b")
	kit.Must(t, m.Target.Database("a", kit.NewSetup("retire")).ForgetTables(t.Context(), tablesNamed("a")))
	kit.Must(t, unfinished.Commit())
	m.Target.Want("SELECT * FROM b", "1")
}

func TestKeptTablesAreThoseThatWeftHasCreated(t *testing.T) {
	ctx, f := t.Context(), syncTwoTables(t).Target
	f.Exec("CREATE TABLE users (id)", "DROP TABLE a", "CREATE TABLE a (made_by_the_user)")
	db := f.Database("other", kit.NewSetup("run"))
	kept, err := db.KeptTables(ctx, func(string) bool { return false })
	if want := []plugins.KeptTable{{Name: "b", Record: "of b"}}; err != nil || !slices.Equal(kept, want) {
		t.Errorf("the kept tables are %v, %v; want %v", kept, err, want)
	}

	for range 2 {
		kit.Must(t, db.DropTable(ctx, "b"))
	}
	f.WantTables("a", "users", "_weft_checkpoint", "_weft_created", "_weft_synced")
	f.Want("SELECT name FROM _weft_created UNION SELECT name FROM _weft_synced", "a")
}
