package created

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestMergedTypesAreWidenedOrRefusedInThePlan(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE a (d decimal(5,2), t datetime)", "CREATE TABLE b (d decimal(8,4), t datetime(3))",
		"INSERT INTO a VALUES (-999.5, '2024-01-01 10:00:00')", "INSERT INTO b VALUES (1234.5678, '2024-01-01 10:00:00.123')")
	mariadb, postgres := dbrig.NewMariaDB(t), dbrig.NewPostgres(t)
	for _, target := range []*dbrig.Database{mariadb, postgres} {
		source.CopyTo(target, 0, "--merge", "--as", "m")
	}
	mariadb.Expect("SELECT d, CAST(t AS char) FROM m ORDER BY d", "-999.5000|2024-01-01 10:00:00.000", "1234.5678|2024-01-01 10:00:00.123")
	postgres.Expect("SELECT d::text, t::text FROM m ORDER BY m.d", "-999.5000|2024-01-01 10:00:00", "1234.5678|2024-01-01 10:00:00.123")

	times := dbrig.NewPostgres(t).Exec("CREATE TABLE a AS SELECT '2024-01-01'::timestamp(0) AS t", "CREATE TABLE b AS SELECT '2024-01-01 10:00:00.123'::timestamp(3) AS t")
	times.CopyTo(postgres, 0, "--merge", "--as", "n")
	postgres.Expect("SELECT t::text FROM n ORDER BY 1", "2024-01-01 00:00:00", "2024-01-01 10:00:00.123")

	for _, c := range [][3]string{{"mariadb", "int", "bigint unsigned"}, {"mariadb", "varchar(9)", "int"}, {"postgresql", "text", "int"}, {"postgresql", "numeric(5,2)", "numeric(8,4)"}} {
		source, target := dbrig.Systems[c[0]](t).Exec("CREATE TABLE a (v "+c[1]+")", "CREATE TABLE b (v "+c[2]+")", "INSERT INTO a VALUES ('1')"), dbrig.NewPostgres(t)
		source.CopySays(target, 2, "column v is ", "--merge", "--as", "m")
		target.Expect("SELECT tablename FROM pg_tables WHERE schemaname = 'public'")
	}
}
