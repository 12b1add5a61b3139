//go:build long

package formats

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
)

var sizeRows = flag.Int64("rows", 50_000, "rows of each table in TestFileSizes")

// orderRows returns rows with the types of the benchmark table. Unlike its random values they rise
// or repeat, as those of real tables do.
func orderRows(rows int64) string {
	r := rand.New(rand.NewPCG(1, 2))
	popular := rand.NewZipf(r, 1.1, 3, 999)
	word := func() string {
		n := popular.Uint64()
		return strconv.FormatUint((n+1)*0x9e3779b97f4a7c15|1<<63, 36)[3+n%8:]
	}
	var text strings.Builder
	for id := range rows {
		fmt.Fprintf(&text, "%d\t%d\t%d\t2024-03-01 %02d:%02d:%02d\t%d.99\tstate %d\tcustomer-%x@example.com\t%s %s %s %s %s\n",
			id, r.IntN(50_000), popular.Uint64(), id/3600%24, id/60%60, r.IntN(60), popular.Uint64(), r.IntN(5), r.IntN(3000)*987_654_321,
			word(), word(), word(), word(), word())
	}
	return text.String()
}

// weft's files are at most 5 % larger than those of Hive's writers.
func TestFileSizes(t *testing.T) {
	var bench strings.Builder
	must(t, dataset.Bench().WriteRows(&bench, *sizeRows, dataset.Seed))
	row := structOf("bigint", "int", "int", "timestamp", "decimal(12,2)", "string", "string", "string")
	var tasks []Task
	for table, text := range map[string]string{"bench": bench.String(), "orders": orderRows(*sizeRows)} {
		source := files(fileWith(t, text), row.columns(), settings{"fieldDelimiter": "\t"})
		for _, name := range []string{"orc-ZLIB", "orc-ZSTD", "parquet-SNAPPY"} {
			format, codec, _ := strings.Cut(name, "-")
			dir := t.TempDir()
			run(t, source, files(dir, settings{"fileType": format}, compress(codec)), nil).verified(t)
			tasks = append(tasks, Task{Action: "copy", From: visibleFiles(t, dir)[0], To: filepath.Join(dir, table+"-"+name), Format: format, Type: row,
				Settings: settings{"orc.compress": codec, "parquet.compression": codec}})
		}
	}
	command, err := Hive(t.Context(), cluster.Hive4)
	must(t, err)
	runPeer(t, command, "UTC", tasks)
	for _, task := range tasks {
		ours, err := os.Stat(task.From)
		must(t, err)
		theirs, err := os.Stat(task.To)
		must(t, err)
		ratio := float64(ours.Size()) / float64(theirs.Size())
		t.Logf("%s: %d bytes, %.3f of Hive's", theirs.Name(), ours.Size(), ratio)
		if ratio > 1.05 {
			t.Errorf("%s is too large", theirs.Name())
		}
	}
}
