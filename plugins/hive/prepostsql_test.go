package hive

import (
	"context"
	"io/fs"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// interrupted is the notebook of a run whose statements have all begun, and of which none is done.
type interrupted struct{ plugins.Notebook }

func (interrupted) Add(context.Context, string) error         { return fs.ErrExist }
func (interrupted) Has(context.Context, string) (bool, error) { return false, nil }
func (interrupted) Path(name string) string                   { return name }

func TestInterruptedStatementThatChangesRowsIsNotSentAgain(t *testing.T) {
	w := &writer{warehouse: warehouse{Address: &Address{}}, notes: interrupted{}}
	for _, statement := range []string{"DELETE FROM t WHERE day = 1", "/* show */ truncate TABLE t", "DROP TABLE t",
		"ALTER TABLE t DROP PARTITION (p='add')", "ALTER TABLE t RENAME TO add_on", "INSERT INTO t VALUES (1)"} {
		if err := w.runOnce(t.Context(), nil, "preSql-0", statement); plugins.ClassOf(err) != plugins.Fatal || !strings.Contains(err.Error(), "interrupted") {
			t.Errorf("%s: %v", statement, err)
		}
	}
	for _, statement := range []string{"ALTER TABLE `d`.`t` ADD IF NOT EXISTS PARTITION (p=1)", "analyze TABLE t COMPUTE STATISTICS", "MSCK REPAIR TABLE t"} {
		if !isRepeatable().MatchString(statement) {
			t.Errorf("%s is not sent again", statement)
		}
	}
}
