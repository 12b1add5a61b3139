//go:build long

package sqoop

import (
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// offered returns the words of a hint that the first group of a pattern matches.
func (r *trial) offered(output, pattern string) []string {
	r.T.Helper()
	match := regexp.MustCompile(`= help: .*?` + pattern).FindStringSubmatch(output)
	if match == nil {
		r.T.Fatalf("no hint matches %s:\n%s", pattern, output)
	}
	return strings.Fields(match[1])
}

func TestOptionOfAHintLetsTheImportSucceed(t *testing.T) {
	r := newTrial(t, "CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)")
	const line = "import --table t --target-dir DIR/out"
	r.weft(0, "SUCCEEDED", line)
	r.Exec("INSERT INTO t VALUES (2)")

	output := r.weft(1, "FAILED", line)
	r.weft(0, "SUCCEEDED", line, r.offered(output, `(--\S+) replaces the files`)...)
	dbrig.Same(t, "the imported lines", []string{"1", "2"}, r.lines("out"))
}

func TestCommandOfAHintLetsTheExportSucceed(t *testing.T) {
	r := newTrial(t, "CREATE TABLE t (id int PRIMARY KEY, name varchar(3))")
	r.write("in/part", "1,ann\n2,beatrice\n3,cid\n")

	output := r.weft(3, "FAILED", "export --table t --export-dir DIR/in -m 1")
	command := r.offered(output, `weft (resume \S+ --error-limit \d+)`)
	r.program(0, "SUCCEEDED", command...)
	r.Expect("SELECT * FROM t ORDER BY id", "1|ann", "3|cid")
}
