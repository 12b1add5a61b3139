//go:build long

package hive

import (
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// Hive 4.0 with hadoop-aws reads on MinIO what weft has written, and the other way round.
func TestTablesOnAnObjectStore(t *testing.T) {
	b := shared.Bucket(t, cluster.MinIO)
	site := b.Store.HadoopConfig()
	site["fs.s3a.aws.credentials.provider"], site["fs.s3a.fast.upload.buffer"] = "org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider", "array"
	h, err := cluster.StartHive(t.Context(), cluster.HiveOptions{Version: cluster.Hive40, S3A: true, CoreSite: site})
	must(t, err)
	defer h.Close()
	inBucket := func(name string, test func(*testing.T, *world)) {
		t.Run(name, func(t *testing.T) {
			w := worldIn(t, h)
			w.env = b.Store.Environ()
			test(t, w)
			if open, err := b.OpenUploads(t.Context()); len(open) > 0 || err != nil {
				t.Errorf("open uploads: %v, %v", open, err)
			}
		})
	}

	inBucket("modes", func(t *testing.T, w *world) {
		for _, format := range []string{orc, parquet, text} {
			into := func(mode string) rig.Side {
				return w.side(format+"_t", params{"partition": "p", "writeMode": mode, "fileType": format, "location": b.URI(format)})
			}
			w.move(w.lines(idAndP, "1|a/b c", "2|b"), into("nonConflict"))
			w.move(w.lines(idAndP, "3|b", "4|c", "9|d"), into("append"))
			w.move(w.lines(idAndP, "5|c"), into("overwrite"), "--run-id", format)
			w.refused(w.try(w.lines(idAndP, "7|e", "8|b"), into("nonConflict")), "the job needs an empty target")
			w.move(w.lines("id int"), w.side(format+"_t", params{"partition": "p=d", "writeMode": "overwrite"}), "--allow-mass-delete")
			w.want(w.query("SELECT * FROM "+format+"_t"), "1|a/b c", "2|b", "3|b", "5|c")
			w.want(w.counts(format+"_t"), "p=a%2Fb c:1", "p=b:2", "p=c:1", "p=d:0")
			w.weft("verify", format).Want(t, 0)
		}
		w.weft("clean", "--yes", "-D", "clean.runs=0s").Want(t, 0) // the uploads of the refused runs
	})

	inBucket("other types", func(t *testing.T, w *world) {
		s := w.newSource("CREATE TABLE t AS SELECT 7 AS c")
		sync := func(day string) {
			w.move(s.side("t"), w.side("whole", params{"writeMode": "sync", "location": b.URI("retyped")}))
			w.move(s.side("t"), w.side("daily", params{"writeMode": "sync", "location": b.URI("daily"), "partition": "dt=" + day}))
		}
		sync("1")
		s.exec("ALTER TABLE t MODIFY c text", "UPDATE t SET c = 'x'")
		sync("2")
		w.want(w.query("SELECT * FROM whole"), "x")
		s.exec("UPDATE t SET c = 'y'")
		sync("3")
		w.want(append(w.query("SELECT * FROM whole"), w.query("SELECT * FROM daily")...), "y", "7|1", "x|2", "y|3")
	})

	inBucket("tables of Hive", func(t *testing.T, w *world) {
		w.query("CREATE EXTERNAL TABLE t (id int) PARTITIONED BY (p string) STORED AS ORC LOCATION '"+b.URI("t")+"'",
			"ALTER TABLE t ADD PARTITION (p='far') LOCATION '"+b.URI("elsewhere")+"'",
			"INSERT INTO t PARTITION (p) VALUES (1, 'a'), (2, 'far'), (3, 'b')")
		w.want(w.read("t", nil), "1|a", "2|far", "3|b")
		must(t, b.Put(t.Context(), "t/p=b/HIVE_UNION_SUBDIR_1/000000_0", nil))
		source := w.lines(idAndP, "4|far", "5|b")
		w.move(source, w.side("t", params{"writeMode": "overwrite"}))
		w.want(w.query("SELECT * FROM t"), "1|a", "4|far", "5|b")

		source = w.lines(idAndP, "6|a")
		w.move(source, w.side("t", nil), "--run-id", "twice")
		w.move(source, w.side("t", nil), "--run-id", "twice", "--again", "2")
		w.want(w.query("SELECT * FROM t"), "1|a", "6|a", "4|far", "5|b")

		for _, format := range []string{"AVRO", "SEQUENCEFILE"} {
			w.query("CREATE EXTERNAL TABLE in_"+format+" (id int) STORED AS "+format+" LOCATION '"+b.URI(format)+"'", "INSERT INTO in_"+format+" VALUES (7)")
			w.want(w.read("in_"+strings.ToLower(format), nil), "7")
		}
	})

	inBucket("switch", func(t *testing.T, w *world) {
		into := func(table, mode string, more params) rig.Side {
			return w.side(table, params{"commit": "switch", "writeMode": mode, "location": b.URI(table)}.And(more))
		}
		byP := params{"partition": "p"}
		w.move(w.lines(idAndP, "1|a", "2|b"), into("parts", "overwrite", byP))
		w.move(w.lines(idAndP, "3|b", "4|c"), into("parts", "append", byP))
		w.move(w.lines(idAndP, "5|a"), into("parts", "overwrite", byP))
		before, err := b.Keys(t.Context(), "parts/")
		must(t, err)
		w.weft("clean", "--yes", "-D", "clean.runs=0s").Want(t, 0)
		after, err := b.Keys(t.Context(), "parts/")
		must(t, err)
		count := func(keys []string) int {
			return len(slices.DeleteFunc(keys, func(key string) bool { return !strings.Contains(key, "/p=a/part-") }))
		}
		if old, now := count(before), count(after); old != 2 || now != 1 {
			t.Errorf("p=a has %d files before weft clean and %d after it", old, now)
		}
		w.move(w.lines(idAndP, "6|c"), w.side("parts", nil)) // into the folder of the last switch
		w.want(w.query("SELECT * FROM parts"), "5|a", "2|b", "3|b", "4|c", "6|c")

		w.move(w.lines("id int", "1"), into("whole", "overwrite", nil))
		w.move(w.lines("id int", "2"), into("whole", "append", nil))
		w.move(w.lines("id int", "3"), w.side("whole", nil))
		w.want(w.query("SELECT * FROM whole"), "1", "2", "3")
		w.move(w.lines("id int"), into("whole", "overwrite", nil), "--allow-mass-delete")
		w.want(w.query("SELECT * FROM whole"))
	})

	inBucket("dirty rows", func(t *testing.T, w *world) {
		job := jobOf(w.lines("id int", "1", "x"), w.side("t", params{"location": b.URI("clean")}))
		job.Setting["errorLimit"] = params{"record": 1}
		job.Setting["dirty"] = params{"table": w.database + ".dirty", "location": b.URI("dirty"), "metastore": h.MetastoreURI()}
		w.Run(t, w.call(job, "--run-id", "bad")).Want(t, 0)
		w.want(w.query("SELECT run_id, `column` FROM dirty"), "bad|id")
	})

	inBucket("refusals", func(t *testing.T, w *world) {
		w.query("CREATE EXTERNAL TABLE mixed (id int) PARTITIONED BY (p string)", "ALTER TABLE mixed ADD PARTITION (p='a') LOCATION '"+b.URI("mixed")+"'")
		w.refused(w.try(w.lines("id int", "1"), w.side("mixed", params{"partition": "p=a"})), "another file system")
		w.refused(w.try(w.lines("id int", "1"), w.side("acid", params{"create": "managed", "properties": params{"transactional": "true"},
			"stagingPath": b.URI("staging"), "jdbcUrl": "jdbc:hive2://" + h.ServerAddr + "/;auth=noSasl"})), "is on an object store", "stagingPath")
	})
}

func (w *world) weft(args ...string) rig.Ran {
	w.t.Helper()
	return w.Run(w.t, rig.Call{Args: append(args, "--state-dir", w.state), Env: w.env})
}
