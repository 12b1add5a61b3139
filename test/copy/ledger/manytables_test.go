package ledger

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// The ledger of table a records the success of a run. So that table fails in one case, and succeeds in the others.
func TestAppendAfterAFailedTable(t *testing.T) {
	for name, tt := range map[string]struct {
		failing      string
		first, next  []string
		rowsOfFailed int
		rowsOfOther  int
	}{
		"resumed append": {"a", []string{"--append"}, []string{"--append", "--run-id=first"}, 1, 1},
		"resumed copy":   {"b", nil, []string{"--run-id=first"}, 1, 1},
		"given up":       {"b", []string{"--append"}, []string{"--append", "--give-up=first"}, 1, 2},
		"next day":       {"b", []string{"--append", "--logical-date=2026-03-01"}, []string{"--append", "--logical-date=2026-03-02"}, 1, 2},
	} {
		t.Run(name, func(t *testing.T) {
			u := dbrig.NewUser(t, nil)
			source := dbrig.NewSQLite(t).Exec("CREATE TABLE a (id int)", "CREATE TABLE b (id int)", "INSERT INTO a VALUES (1)", "INSERT INTO b VALUES (1)")
			target := dbrig.NewPostgres(t).Exec("CREATE TABLE a (id bigint)", "CREATE TABLE b (id bigint)",
				"ALTER TABLE "+tt.failing+" ADD CONSTRAINT closed CHECK (id < 0)")
			onNewMachine := func(flags ...string) []string {
				return slices.Concat([]string{"copy", source.URL(), target.URL(), "--state-dir=" + t.TempDir()}, flags)
			}
			wantRows := func(ofFailed, ofOther int) {
				t.Helper()
				failed := len(target.Rows("SELECT id FROM " + tt.failing))
				if other := len(target.Rows("SELECT id FROM a UNION ALL SELECT id FROM b")) - failed; failed != ofFailed || other != ofOther {
					t.Fatalf("the tables have %d and %d rows, want %d and %d", failed, other, ofFailed, ofOther)
				}
			}
			if u.Start(onNewMachine(append(tt.first, "--run-id=first")...)...).Wait(t).Code == 0 {
				t.Fatal("no table has failed")
			}
			target.Exec("ALTER TABLE " + tt.failing + " DROP CONSTRAINT closed")
			u.Says(1, "weft resume first", onNewMachine("--append")...)
			wantRows(0, 1)
			u.Says(0, "", onNewMachine(tt.next...)...)
			wantRows(tt.rowsOfFailed, tt.rowsOfOther)
			for more := 1; more <= 2; more++ { // after a success, an append is what the user has asked for
				u.Says(0, "", onNewMachine("--append")...)
				wantRows(tt.rowsOfFailed+more, tt.rowsOfOther+more)
			}
		})
	}
}

func TestResumeAfterATableWasLoadedAlone(t *testing.T) {
	for _, form := range []string{"rule", "location"} {
		t.Run(form, func(t *testing.T) {
			u := dbrig.NewUser(t, nil)
			source := dbrig.NewPostgres(t).Exec("CREATE TABLE a (id int)", "CREATE TABLE b (id int, v text)",
				"INSERT INTO a VALUES (1)", "INSERT INTO b VALUES (1, 'x')")
			target := dbrig.NewPostgres(t).Exec("CREATE TABLE a (id bigint)", "CREATE TABLE b (id bigint)")
			all := []string{"copy", source.URL(), target.URL(), "--append"}
			u.Says(1, "1 of 2 tables failed", append(all, "--run-id=first")...)
			target.Exec("ALTER TABLE b ADD v text")
			if form == "rule" {
				u.Says(0, "", append(all, "--table=b")...)
			} else {
				u.Says(0, "", "copy", source.URL()+"/b", target.URL()+"/b", "--append")
			}
			u.Says(1, "add --give-up first to the next run", "resume", "first")
			const counts = "SELECT (SELECT count(*) FROM a), (SELECT count(*) FROM b)"
			target.Expect(counts, "1|1")
			u.Says(0, "", append(all, "--give-up=first")...)
			target.Expect(counts, "2|2")
		})
	}
}
