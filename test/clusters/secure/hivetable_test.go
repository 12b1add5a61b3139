//go:build long

package secure

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/test/rig"
)

// alice loads a table of another owner on YARN, by tokens, as soon as she may write into its folder. Then she reads it.
func TestHiveTableOfAnotherOwner(t *testing.T) {
	r, target := alice(t, "table")
	h, ctx := hive(t), t.Context()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	check(fsys.WriteFileExclusive(ctx, connect(t, site(t), byKeytab(t, "alice")), target+".txt", []byte("1\x01a\n2\x01b\n"), 0o600))
	_, err := h.Query(ctx, "CREATE EXTERNAL TABLE theirs (id int) PARTITIONED BY (p string) STORED AS ORC LOCATION '/theirs'")
	check(err)
	table := rig.Side{Name: "hive", Parameter: rig.Params{"table": "theirs"}}
	load := rig.Job{Name: "load", Writer: table, Setting: rig.Params{"verify": "checksum"},
		Reader: rig.Side{Name: "hdfs", Parameter: rig.Params{"path": target + ".txt", "column": []string{"id", "p"}}}}
	env := []string{"HIVE_CONF_DIR=" + h.ConfDir, ticketOf(t)}
	r.Run(t, as(t, []string{"submit", load.File(t)}, env...)).Want(t, errcode.ExitDenied, "/theirs", "drwxr-xr-x")

	check(hadoop(t).Mkdir(ctx, "/theirs", "bob", "777"))
	r.Run(t, as(t, []string{"submit", load.File(t)}, env...)).Want(t, 0)
	export := rig.Job{Name: "export", Reader: table, Writer: rig.Side{Name: "hive", Parameter: rig.Params{"table": "hers", "location": target}}}
	r.Run(t, as(t, []string{"submit", export.File(t)}, env...)).Want(t, 0)

	client, err := metastoreOf(t, byKeytab(t, "alice"), h.MetastoreURI())
	check(err)
	for _, name := range []string{"theirs", "hers"} {
		rows, err := h.Query(ctx, "SELECT * FROM "+name)
		check(err)
		stored, err := client.Table(ctx, "default", name)
		check(err)
		if fmt.Sprint(rows) != "[[1 a] [2 b]]" || (stored.Owner == "alice") != (name == "hers") {
			t.Errorf("%s has the rows %q and the owner %q", name, rows, stored.Owner)
		}
	}
}

// The containers read the metadata of Iceberg by tokens, and the master locks and commits by them.
func TestIcebergTableByTokens(t *testing.T) {
	r, target := alice(t, "iceberg")
	env := []string{"HIVE_CONF_DIR=" + hive(t).ConfDir, ticketOf(t)}
	location := "location=hdfs://" + hadoop(t).NNAddr + target
	for night, rows := range []string{"id,v\n1,a\n2,a\n3,a\n", "id,v\n1,a\n2,b\n4,a\n"} { // the second is compared in a container
		file := fmt.Sprint(target, night, ".csv")
		if err := fsys.WriteFileExclusive(t.Context(), connect(t, site(t), byKeytab(t, "alice")), file, []byte(rows), 0o600); err != nil {
			t.Fatal(err)
		}
		source := "hdfs://" + hadoop(t).NNAddr + file
		r.Run(t, as(t, []string{"sync", source, "iceberg://default/lake", "--key=id", "--writer", location, "--submit"}, env...)).Want(t, 0)
		r.Run(t, as(t, []string{"diff", source, "iceberg://default/lake"}, env...)).Want(t, 0)
	}
}
