//go:build long

package elasticsearch

import (
	"database/sql"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestPointsOfMySQL(t *testing.T) {
	var databases cluster.Shared
	t.Cleanup(func() { databases.Close() })
	s, mysql := firstServer(t), databases.MySQL(t, cluster.MySQL84)
	schema := mysql.Schema(t)
	db, err := sql.Open("mysql", mysql.DSN(schema)+"&multiStatements=true")
	must(t, err)
	defer db.Close()
	_, err = db.Exec(`CREATE TABLE t (id INT PRIMARY KEY, earth POINT SRID 4326, plain POINT);
		INSERT INTO t VALUES (1, ST_GeomFromText('POINT(59.9125 10.75)', 4326), POINT(-70.1, 1e-7)), (2, NULL, NULL);
		CREATE TABLE back LIKE t;
		CREATE TABLE metres (id INT PRIMARY KEY, earth POINT SRID 3857, plain POINT);
		INSERT INTO metres VALUES (1, ST_GeomFromText('POINT(10 59)', 3857), NULL)`)
	must(t, err)
	wantRows := func(from string, want int) {
		t.Helper()
		var got int
		must(t, db.QueryRow("SELECT COUNT(*) FROM "+from).Scan(&got))
		if got != want {
			t.Fatalf("%s has %d rows, want %d", from, got, want)
		}
	}
	r := rig.New(t, nil, nil, &program)
	weft := func(args ...string) rig.Ran {
		return r.Run(t, rig.Call{Args: args, Env: []string{"WEFT_SOURCE_PASSWORD=" + cluster.DatabasePassword, "WEFT_TARGET_PASSWORD=" + cluster.DatabasePassword}})
	}
	index := s.name()
	tables, search := "mysql://"+cluster.DatabaseUser+"@"+mysql.Addr()+"/"+schema+"/", "elasticsearch://"+s.Addr+"/"+index

	weft("copy", tables+"t", search, "--type=earth=geo_point", "--type=plain=geo_point").Want(t, 0)
	const inOslo = `{"geo_distance":{"distance":"1m","earth":{"lat":59.9125,"lon":10.75}}}`
	s.wantCount(index, inOslo, 1)
	weft("diff", tables+"t", search).Want(t, 0)
	weft("copy", tables+"metres", search, "--upsert").Want(t, 3, "SRID 0 or 4326")

	weft("copy", search, tables+"back").Want(t, 2, "--drop _id")
	weft("copy", search, tables+"back", "--drop=_id", "--setting=verify=checksum").Want(t, 0)
	wantRows("t JOIN back b USING (id) WHERE HEX(t.earth) <=> HEX(b.earth) AND HEX(t.plain) <=> HEX(b.plain)", 2)
	weft("copy", search, tables+"metres", "--drop=_id", "--upsert").Want(t, 2, "SRID 3857")

	s.put(index, `{"id":0,"earth":"59.9125, 10.75"}`, `{"id":1,"earth":{"lat":59.9125,"lon":"10.75"},"plain":[-70.2,1e-7]}`,
		`{"id":2,"earth":"POINT (10.75 59.9125)"}`, `{"id":3,"earth":{"type":"Point","coordinates":[10.75,59.9125]}}`)
	s.wantCount(index, inOslo, 4)
	weft("diff", tables+"t", search).Want(t, 4, "-70.1", "-70.2")
	weft("sync", search, tables+"back", "--drop=_id", "--take-over").Want(t, 0)
	wantRows("back WHERE HEX(earth) = (SELECT HEX(earth) FROM t WHERE id = 1)", 4)
	weft("diff", search, tables+"back", "--drop=_id").Want(t, 0)

	for _, value := range []string{`"u4xsu"`, `[10,59,100]`, `[[10,59],[11,60]]`} {
		s.put(index, `{"id":0,"earth":`+value+`}`)
		weft("copy", search, tables+"back", "--drop=_id", "--replace").Want(t, 3, "is not one point")
	}
}
