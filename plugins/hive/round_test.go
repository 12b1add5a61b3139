//go:build long

package hive

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// database has a table "orders" with all types, and a table "back" like it.
type database struct {
	side func(table string) rig.Side
	// drain says whether both have the same rows, and empties "back".
	drain func() bool
}

func (w *world) mysql(rows int64) (database, *rig.Table) {
	table := w.Table(w.t, dataset.Wide(), rows)
	table.Exec(w.t, "CREATE TABLE back LIKE orders")
	same := "TRUE"
	for _, c := range dataset.Wide().Columns() {
		same += fmt.Sprintf(" AND a.`%[1]s` <=> b.`%[1]s` AND BINARY a.`%[1]s` <=> BINARY b.`%[1]s`", c)
	}
	return database{
		side: func(name string) rig.Side {
			return rig.Side{Name: "mysql", Parameter: params{"url": table.JDBC(), "username": "test", "password": "test", "table": name}}
		},
		drain: func() bool {
			var equal, all int64
			must(w.t, table.Pool.QueryRow("SELECT COUNT(*), (SELECT COUNT(*) FROM back) FROM orders a JOIN back b USING (id) WHERE "+same).Scan(&equal, &all))
			table.Exec(w.t, "TRUNCATE back")
			return equal == rows && all == rows
		},
	}, table
}

func (w *world) postgres(rows int64) database {
	ctx, pg := w.t.Context(), shared.Postgres(w.t)
	name, err := pg.NewDatabase(ctx)
	must(w.t, err)
	must(w.t, dataset.LoadPostgres(ctx, pg.URL(name), "orders", dataset.Wide(), rows, dataset.Seed))
	must(w.t, dataset.LoadPostgres(ctx, pg.URL(name), "back", dataset.Wide(), 0, dataset.Seed))
	return database{
		side: func(table string) rig.Side {
			return rig.Side{Name: "postgresql", Parameter: params{"url": "jdbc:postgresql://" + pg.Addr() + "/" + name,
				"username": cluster.DatabaseUser, "password": cluster.DatabasePassword, "table": table}}
		},
		drain: func() bool {
			conn, err := pgx.Connect(ctx, pg.URL(name))
			must(w.t, err)
			defer conn.Close(ctx)
			var equal, all int64
			must(w.t, conn.QueryRow(ctx, "SELECT COUNT(*), (SELECT COUNT(*) FROM back) FROM orders a JOIN back b USING (id) WHERE a::text = b::text").Scan(&equal, &all))
			_, err = conn.Exec(ctx, "TRUNCATE back")
			must(w.t, err)
			return equal == rows && all == rows
		},
	}
}

// comesBack wants a Hive table to have the rows of "orders".
func (w *world) comesBack(table string, d database) {
	w.t.Helper()
	w.move(w.side(table, params{"column": dataset.Wide().Columns()}), d.side("back"))
	if !d.drain() {
		w.t.Errorf("the rows of %s differ from the source", table)
	}
}

// A table with all types moves from both databases into each format, with and without partitions, and back. Both Hives
// together have each pair of these choices.
func TestRoundTrip(t *testing.T) {
	inBothHives(t, func(t *testing.T, w *world) {
		mysql, _ := w.mysql(300)
		sources, partitions := []database{mysql, w.postgres(300)}, [][]string{{}, {"dt=2026-03-01", "state"}}
		release := slices.Index(versions, w.hive.Version)
		for i, fileType := range []string{text, orc, parquet} {
			d, partition := sources[(release+i)%2], partitions[(release+i/2)%2]
			w.move(d.side("orders"), w.side("as_"+fileType, params{"fileType": fileType, "partition": partition}))
			w.comesBack("as_"+fileType, d)
		}
	})
}

// Hive finds the same rows in weft's ORC and Parquet files as in text, with and without vectorisation. The
// predicate names many columns of one row, so a wrong index or Bloom filter of any of them loses that row.
func TestHiveReadsFilesOfWeft(t *testing.T) {
	inBothHives(t, func(t *testing.T, w *world) {
		d, source := w.mysql(10_400) // two row groups
		source.Exec(t, `UPDATE orders SET tiny = -7, small = 300, whole = -70000, ubig = 18446744073709551615, twice = 0.25, price = -12.50,
			day = '2026-03-01', wall = '2026-03-01 12:00:00', title = 'Zürich 中文', note = NULL ORDER BY id DESC LIMIT 1`)
		var last int64
		must(t, source.Pool.QueryRow("SELECT id FROM orders ORDER BY id LIMIT 199, 1").Scan(&last))
		where := fmt.Sprintf(" WHERE id <= %d OR (tiny = -7 AND small = 300 AND whole = -70000 AND ubig = 18446744073709551615BD AND twice = 0.25 AND price = -12.5BD"+
			" AND `day` = DATE '2026-03-01' AND wall = TIMESTAMP '2026-03-01 12:00:00' AND title = 'Zürich 中文' AND note IS NULL)", last)
		if w.hive.Version == cluster.Hive3 { // outside UTC it compares times wrongly with the index of ORC, also in its own files
			where = strings.Replace(where, " AND wall = TIMESTAMP '2026-03-01 12:00:00'", "", 1)
		}
		for _, fileType := range []string{text, orc, parquet} {
			job := jobOf(d.side("orders"), w.side("as_"+fileType, params{"fileType": fileType,
				"properties": params{"orc.bloom.filter.columns": "tiny,small,whole,ubig,twice,price,day,wall,title"}}))
			job.Setting["speed"] = params{"channel": 1}
			w.Run(t, w.call(job)).Want(t, 0)
		}
		want := w.query("SELECT * FROM as_text" + where)
		if len(want) != 201 {
			t.Fatalf("%d rows in the text table, want 201", len(want))
		}
		for _, fileType := range []string{orc, parquet} {
			for _, vectorised := range []string{"false", "true"} {
				t.Log(fileType, "vectorised", vectorised)
				settings := []string{"SET hive.fetch.task.conversion=none", "SET hive.optimize.index.filter=true", "SET hive.vectorized.execution.enabled=" + vectorised}
				query := "SELECT * FROM as_" + fileType + where
				w.want(w.query(append(settings, query)...), want...)
				if vectorised == "true" {
					if plan := strings.Join(w.query(append(settings, "EXPLAIN "+query)...), "\n"); !strings.Contains(plan, "vectorized") || !strings.Contains(plan, "filterExpr") {
						t.Errorf("the query is not vectorised, or has no predicate for the files:\n%s", plan)
					}
				}
			}
		}
	})
}

// Hive copies a table with all types into each format, and weft reads the copies.
func TestWeftReadsFilesOfHive(t *testing.T) {
	inBothHives(t, func(t *testing.T, w *world) {
		d, _ := w.mysql(300)
		w.move(d.side("orders"), w.side("orders", params{"fileType": text}))
		const escaped = `ROW FORMAT DELIMITED FIELDS TERMINATED BY '\t' ESCAPED BY '\\' `
		formats := map[string]string{"as_orc": "STORED AS ORC TBLPROPERTIES ('orc.proleptic.gregorian.default'='true')",
			"as_parquet": "STORED AS PARQUET", "as_sequence": escaped + "STORED AS SEQUENCEFILE",
			"as_text": escaped + "TBLPROPERTIES ('serialization.escape.crlf'='true')"}
		statements, insert := []string{"SET hive.merge.mapfiles=false", "SET hive.vectorized.execution.enabled=false"}, "FROM orders"
		for name, clause := range formats {
			statements = append(statements, fmt.Sprintf("CREATE TABLE %s (%s) %s", name, columnList(w.table("orders").Storage.Columns, ", "), clause))
			insert += " INSERT INTO " + name + " SELECT *"
		}
		w.query(append(statements, insert)...)
		for name := range formats {
			w.comesBack(name, d)
		}
	})
}

// Tables that Hive has created with other SerDes and with nested types: each side reads what the other one writes.
func TestRowFormats(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		const columns = "(id int, name string, raw binary, blobs array<binary>, tags array<string>, sizes map<string,int>, place struct<x:int,y:string>) "
		formats := map[string]string{"as_orc": "STORED AS ORC", "as_parquet": "STORED AS PARQUET", "as_avro": "STORED AS AVRO",
			"as_text": "ROW FORMAT DELIMITED FIELDS TERMINATED BY '59' COLLECTION ITEMS TERMINATED BY '#' MAP KEYS TERMINATED BY '=' NULL DEFINED AS 'nil'",
			"as_json": "ROW FORMAT SERDE 'org.apache.hadoop.hive.serde2.JsonSerDe'"}
		w.move(w.lines("id int, name string", `1|a, "b"`), w.side("seed", nil))
		statements := []string{"SET hive.merge.mapfiles=false", "SET hive.vectorized.execution.enabled=false",
			"CREATE TABLE as_csv (id string, name string) ROW FORMAT SERDE 'org.apache.hadoop.hive.serde2.OpenCSVSerde'"}
		insert := "FROM seed INSERT INTO as_csv SELECT *"
		for name, clause := range formats {
			statements = append(statements, "CREATE TABLE "+name+columns+clause)
			insert += " INSERT INTO " + name + " SELECT id, name, binary('abcd'), array(binary('xyz')), array('p', 'q'), map('k', 2), named_struct('x', 3, 'y', string(NULL))"
		}
		w.query(append(statements, insert)...)
		const nested = `|["p","q"]|{"k":2}|{"x":3,"y":null}`
		for name := range formats {
			t.Log(name)
			w.want(w.read(name, nil), `1|a, "b"|YWJjZA==|["eHl6"]`+nested)
			if name != "as_avro" {
				w.move(w.side("as_avro", nil), w.side(name, params{"writeMode": "overwrite"}))
				w.want(w.query("SELECT * FROM "+name), `1|a, "b"|abcd|[xyz]`+nested)
			}
		}
		w.move(w.side("as_csv", nil), w.side("as_csv", nil))
		w.want(w.query("SELECT * FROM as_csv"), `1|a, "b"`, `1|a, "b"`)
	})
}
