package everyday

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestFirstRowsDecideTheTypes(t *testing.T) {
	for name, newDatabase := range map[string]func(*testing.T) *dbrig.Database{"sqlite": dbrig.NewSQLite, "postgresql": dbrig.NewPostgres, "mariadb": dbrig.NewMariaDB} {
		t.Run(name, func(t *testing.T) {
			u, target := dbrig.NewUser(t, nil), newDatabase(t)
			load := func(file, content string) {
				write(u, file, "id,day,amount,zip\n"+content)
				u.Says(0, "", "copy", u.Home+"/*.csv", target.URL()+"/t", "--new-files")
			}
			load("1.csv", "")
			load("2.csv", "")
			load("3.csv", "9,2026-03-01,9.50,01067\n10,2026-03-01,10.50,10115\n")
			load("4.csv", "11,2026-03-02,1.50,00184\n")
			target.Expect("SELECT max(id) FROM t", "11")
			target.Expect("SELECT zip FROM t ORDER BY amount", "00184", "01067", "10115")
		})
	}
}

func TestColumnThatCannotChangeStaysText(t *testing.T) {
	u, target := dbrig.NewUser(t, nil), dbrig.NewSQLite(t)
	load := func(want, content string) {
		u.Says(0, want, "copy", write(u, "t.csv", "id,n\n"+content), target.URL()+"/t", "--key", "id", "--upsert")
	}
	load("", "")
	load(`column "id" stays text`, "1,2\n")
	target.Expect("SELECT typeof(id) || ' ' || typeof(n) FROM t", "text integer")
}

func TestNightWithoutItsTotalIsRefused(t *testing.T) {
	u, target := dbrig.NewUser(t, nil), dbrig.NewSQLite(t)
	load := func(code int, want, file, rows, skipped string) {
		u.Says(code, want, "copy", write(u, file, "id,n\n"+rows), target.URL()+"/t", "--append", "--skip-last-rows", skipped)
	}
	load(0, "", "day1.csv", "1,10\n2,20\nTotal,30\n", "1")
	load(2, "--skip-last-rows 0", "day2.csv", "3,10\n4,20\n", "1")
	load(0, "", "day2.csv", "3,10\n4,20\n", "0")
	target.Expect("SELECT id FROM t ORDER BY id", "1", "2", "3", "4")
}
