//go:build long

package clickhouse_test

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func (d database) wantTypes(want string) {
	d.t.Helper()
	d.want("SELECT arrayStringConcat(groupArray(type), '; ') FROM system.columns WHERE database = currentDatabase() AND table = 't' AND name NOT LIKE '\\\\_%'", want)
}

func TestChosenTypesInASyncByLog(t *testing.T) {
	s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, flag tinyint(1) NOT NULL, s varchar(9), n int NOT NULL)", "INSERT INTO t VALUES (1, 1, 'a', 7)")
	d := newDatabase(t, current)
	sync := func(flags ...string) rig.Ran { return weft(t, s.into(d.url(""), append(flags, byLog)...)...) }
	for typ, want := range map[string]string{"Bolean": "Unknown data type", "Int8 DEFAULT 1": "write one type", "Int8) ENGINE = Log --": "closes nothing"} {
		sync("--type=n="+typ).Want(t, 2, want)
	}
	d.want("SHOW TABLES", "")

	sync("--type=tinyint(1)=boolean", "--type=s=LowCardinality(String)", "--type=n=Decimal32(2)").Want(t, 0)
	s.exec("INSERT INTO t VALUES (2, 0, NULL, 8)")
	sync(noGap).Want(t, 0, "1 inserted")
	sync(rebuild).Want(t, 0, "rebuilt")
	d.wantTypes("Int32; Bool; LowCardinality(Nullable(String)); Decimal(9, 2)")

	s.exec("ALTER TABLE t MODIFY flag int NOT NULL", "INSERT INTO t VALUES (3, 3, 'c', 9)")
	sync().Want(t, 0, `column "flag" needs Int32`)
	s.exec("UPDATE t SET n = 2000000000")
	sync().Want(t, 3, "--type 'column n=auto'")
	sync("--type=column n=auto").Want(t, 0)
	d.wantTypes("Int32; Int32; LowCardinality(Nullable(String)); Int32")
	s.wantIn(d, "id, flag, n")
}

func TestAdvisedRebuildKeepsTheTypesOfTheUser(t *testing.T) {
	s := newLoggedSource(t, "CREATE TABLE t (id char(36) PRIMARY KEY, n int, day date NOT NULL, code varchar(9) NOT NULL)",
		"INSERT INTO t VALUES ('00000000-0000-0000-0000-000000000001', 7, '2026-03-01', '007')")
	d := newDatabase(t, current, "CREATE TABLE t (id UUID, n UInt256, day Date, code Int32) ENGINE = MergeTree ORDER BY id")
	sync := func(flags ...string) rig.Ran { return weft(t, s.into(d.url(""), append(flags, byLog)...)...) }
	wantFailure(t, sync(), "--rebuild t")
	sync(rebuild).Want(t, 0)
	s.exec("UPDATE t SET n = 8")
	sync(noGap).Want(t, 0)
	d.wantTypes("UUID; UInt256; Date; String")

	s.exec("UPDATE t SET n = NULL")
	sync().Want(t, 3, "--type 'column n=auto'")
	sync("--type=*=auto").Want(t, 0)
	d.wantTypes("String; Nullable(Int32); Nullable(Date32); String")
}
