package created

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestSummarySaysWhyRowsAreNotLoadedInBulk(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY) SELECT seq AS id FROM seq_1_to_50000")
	target := dbrig.NewMariaDB(t).Exec("SET GLOBAL local_infile = 0")
	defer target.Exec("SET GLOBAL local_infile = 1")
	source.CopySays(target, 0, "the rows are sent by INSERT, and not by LOAD DATA, because the server has local_infile off")
	target.Expect("SELECT count(*) FROM t", "50000")
}
