package staging

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

var (
	firstSeed = flag.Uint64("seed", 1, "the first seed of TestRandomSubsets")
	seeds     = flag.Uint64("seeds", 1, "the number of schemas of TestRandomSubsets for each system")
)

const (
	randomTables = 6
	randomRows   = 60
	startRows    = 3
)

// reference is a foreign key. rows has the parent's row for each row of the child; -1 for NULL.
type reference struct {
	child, parent int
	rows          [randomRows]int
}

// chosenRows is the definition of a subset that starts at the first rows of table 0.
func chosenRows(references []reference) (chosen [randomTables][randomRows]bool) {
	for row := range startRows {
		chosen[0][row] = true
	}
	for _, addsChildren := range []bool{true, false} {
		for range randomTables * randomRows {
			for _, r := range references {
				for row, parent := range r.rows {
					if parent >= 0 && addsChildren && r.child != 0 && chosen[r.parent][parent] {
						chosen[r.child][row] = true
					} else if parent >= 0 && !addsChildren && chosen[r.child][row] {
						chosen[r.parent][parent] = true
					}
				}
			}
		}
	}
	return chosen
}

// keyOf returns the key of a row. Odd tables have one of two columns.
func keyOf(table, row int) string {
	switch {
	case table%2 == 0 && row < 0:
		return "NULL"
	case table%2 == 0:
		return fmt.Sprint(row)
	case row < 0:
		return "NULL, 'k0'"
	}
	return fmt.Sprintf("%d, 'k%d'", row/2, row%2)
}

// columnsOf returns the names and the declarations of the columns for a key of a table.
func columnsOf(table int, prefix string) (names, declared string) {
	if table%2 == 0 {
		return prefix, prefix + " int"
	}
	return prefix + ", " + prefix + "_part", prefix + " int, " + prefix + "_part varchar(4)"
}

// createLinked creates the tables with their rows. A third of them has a unique key in place of the primary key.
func createLinked(d *dbrig.Database, references []reference) {
	var later []string
	for table := range randomTables {
		key, columns := columnsOf(table, "id")
		constraints := map[bool]string{false: ", PRIMARY KEY (", true: ", UNIQUE ("}[table%3 == 2] + key + ")"
		var rows []string
		for row := range randomRows {
			rows = append(rows, fmt.Sprintf("%d, %s", row, keyOf(table, row)))
		}
		for i, r := range references {
			if r.child != table {
				continue
			}
			names, declared := columnsOf(r.parent, fmt.Sprint("r", i))
			referred, _ := columnsOf(r.parent, "id")
			columns += ", " + declared
			if constraint := fmt.Sprintf("FOREIGN KEY (%s) REFERENCES t%d (%s)", names, r.parent, referred); d.Plugin == "sqlite" {
				constraints += ", " + constraint
			} else {
				later = append(later, fmt.Sprintf("ALTER TABLE t%d ADD %s", table, constraint))
			}
			for row, parent := range r.rows {
				rows[row] += ", " + keyOf(r.parent, parent)
			}
		}
		d.Exec(fmt.Sprintf("CREATE TABLE t%d (n int, %s%s)", table, columns, constraints), fmt.Sprintf("INSERT INTO t%d VALUES (%s)", table, strings.Join(rows, "), (")))
	}
	d.Exec(later...)
}

// Nine foreign keys between six tables give cycles, self references and tables on several paths.
func TestRandomSubsets(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
			t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
				random, references := rand.New(rand.NewPCG(seed, 0)), make([]reference, 9)
				for i := range references {
					r := &references[i]
					r.child, r.parent = random.IntN(randomTables), random.IntN(min(i+1, randomTables))
					for row := range r.rows {
						r.rows[row] = max(-1, random.IntN(randomRows+30)-30)
					}
				}
				source, target := newDatabase(t), newDatabase(t)
				createLinked(source, references)
				source.CopyTo(target, 0, "--subset", "t0", "--subset-rows", fmt.Sprint(startRows))
				for table, rows := range chosenRows(references) {
					var want []string
					for row, isChosen := range rows {
						if isChosen {
							want = append(want, fmt.Sprint(row))
						}
					}
					target.Expect(fmt.Sprintf("SELECT n FROM t%d ORDER BY n", table), want...)
				}
				if got, want := countForeignKeys(target), countForeignKeys(source); got != want {
					t.Errorf("the target has %s foreign keys, and the source %s", got, want)
				}
			})
		}
	})
}
