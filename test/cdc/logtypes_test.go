package cdc

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/proxy"
)

// Each line has a type and its values, between " | ".
const mysqlLogTypes = `tinyint | -128 | 127
tinyint unsigned | 255
smallint | -32768
smallint unsigned zerofill | 65535 | 7
mediumint | -8388608 | 8388607
mediumint unsigned | 16777215
int unsigned | 4294967295
bigint | -9223372036854775808
bigint unsigned | 18446744073709551615
float | 1.1 | -3.4e38
float(7,2) | 12.34
double | 1e-300
decimal(65,30) | -12345678901234567890123456789012345.123456789012345678901234567890 | 0 | 0.000000001
decimal(9,9) | -0.5 | 0.999999999
decimal(18,0) | 1000000000 | -1
bit(1) | 1
bit(13) | 4097
bit(64) | 18446744073709551615
year | 0 | 1901 | 2155
date | '1000-01-01' | '9999-12-31' | '0000-00-00' | '2026-00-05'
datetime | '9999-12-31 23:59:59' | '0000-00-00 00:00:00'
datetime(1) | '2026-03-01 01:02:03.4'
datetime(6) | '1000-01-01 00:00:00.000001'
timestamp(3) NULL | '2038-01-18 03:14:07.999' | '1970-01-02 00:00:01' | '0000-00-00 00:00:00'
time | '-838:59:59' | '838:59:59' | '00:00:00'
time(2) | '-00:00:00.01' | '-01:00:01.99' | '10:00:00.5'
time(4) | '-00:00:01.0001'
time(6) | '-12:34:56.000001' | '100:00:00.999999'
char(3) | 'a ' | '' | '😀'
char(255) | repeat('é', 255)
varchar(63) | 'x '
varchar(300) | repeat('中', 300)
binary(4) | x'0100' | x'20202020' | ''
varbinary(9) | x'00ff00'
tinyblob | x'ff'
mediumtext | repeat('ab', 70000)
longblob | ''
varchar(9) CHARSET latin1 | 'é€a' | x'81'
text CHARSET gbk | '中文a乗'
char(5) CHARSET ucs2 | 'aЖ '
varchar(5) CHARSET utf16 | 'a😀'
char(5) CHARSET utf32 | 'a😀'
varchar(9) CHARSET sjis | 'ｱ表a'
varchar(9) CHARSET ujis | 'ｱ表é'
enum('a','it''s','中,文') | 'it''s' | '中,文'
set('a','b','c','d','e','f','g','h','i') | 'a,i' | ''
point | ST_GeomFromText('POINT(1 2)')
json | '{"b": [1, -70000, 4294967296, 18446744073709551615, true, null], "": {"é": "a\\n\\"\\u0001\\u007f/"}}' | '[1.0, 2e20, 1e-7, -0.25, 0.0, 123456789012345.6, []]' | '"x"' | 'null'
json | JSON_ARRAY(1.50, -0.5, DATE '2026-03-01', TIMESTAMP '2026-03-01 01:02:03', TIME '-100:00:01.5') | JSON_OBJECT('a', repeat('x', 70000), 'b', -70000)
int AS (id * 2) VIRTUAL
int AS (id * 3) STORED`

const mariaDBLogTypes = mysqlLogTypes + `
uuid | '123e4567-e89b-12d3-a456-426655440000' | '00000000-0000-0000-0000-000000000000' | '123e4567-e89b-72d3-a456-4266554400ff'
inet4 | '10.0.0.0'
inet6 | '2001:db8::' | '1:0:2:3:4:5:6:7' | '::ffff:1.2.3.4' | '::1.2.3.4' | '::1' | '1:2:3:4:5:6:7:0'
text UNIQUE | 'hashed'
int INVISIBLE | 5`

const postgresLogTypes = `boolean | true | false
smallint | -32768
bigint | -9223372036854775808
oid | 4294967295
real | 1.1 | 'NaN' | '-Infinity' | '-0'
float8 | 0.30000000000000004 | 5e-324 | 'NaN'
numeric | 1.50 | -0.000000000000000000001 | 1e30 | 'NaN' | '-Infinity'
numeric(5,-2) | 12345
money | -1234567.5 | 0.01
char(4) | 'a'
text | '' | E'😀\n' | (SELECT string_agg(md5(n::text), '') FROM generate_series(1, 500) n)
"char" | 'x'
name | 'n'
bytea | '\x00ff' | ''
date | '0044-03-15 BC' | '12345-01-01' | 'infinity' | '1969-12-31'
time | '24:00:00' | '01:02:03.04'
timetz | '01:02:03+05:30'
timestamp | '1969-12-31 23:59:59.999999' | '0001-01-01 BC' | '-infinity'
timestamptz | '2026-03-01 01:02:03.5+05:30' | '1800-01-01 12:00:00+00'
interval | '1 year -2 days 03:00:00.5'
uuid | '123e4567-e89b-12d3-a456-426655440000'
json | '{"b":1,  "a": 2}'
jsonb | '{"b":1.0,  "a": [2e3]}'
inet | '10.0.0.1' | '10.0.0.1/8'
cidr | '10.0.0.0/8' | '10.0.0.1/32' | '2001:db8::/32'
macaddr | '08:00:2b:01:02:03'
bit(3) | '101'
varbit | ''
int[] | '{{1,NULL},{3,4}}'
timestamptz[] | '{"2026-03-01 01:02:03+02"}'
tstzrange | '[2026-03-01,)'
point | '(0.1,2)'
tsvector | 'a:1 b'
mood | 'sad'
amount | 1.5
pair | ROW(1, 'a b')`

func TestLogAndQueryGiveTheSameValues(t *testing.T) {
	t.Run("mariadb", func(t *testing.T) { checkLoggedTypes(t, dbrig.NewLoggedMariaDB(t), dbrig.NewMariaDB, mariaDBLogTypes) })
	t.Run("postgresql", func(t *testing.T) {
		source := dbrig.NewLoggedPostgres(t).Exec("CREATE TYPE mood AS ENUM ('sad')", "CREATE DOMAIN amount AS numeric(9,2)", "CREATE TYPE pair AS (n int, s text)")
		checkLoggedTypes(t, source, dbrig.NewPostgres, postgresLogTypes, "--reader", "specialValue=null", "--reader", "session=SET TimeZone = 'America/St_Johns'")
	})
}

var (
	lookUpByID   = regexp.MustCompile(`id. IN \(`)
	hashProperty = regexp.MustCompile(`(?m)^hash=\w{16}$`)
)

// checkLoggedTypes gives each value a row of its own. A sync that compares is the judge.
func checkLoggedTypes(t *testing.T, source *dbrig.Database, newTarget func(*testing.T) *dbrig.Database, types string, flags ...string) {
	var columns, inserts []string
	for i, line := range strings.Split(types, "\n") {
		values := strings.Split(line, " | ")
		columns = append(columns, fmt.Sprintf("c%d %s", i, values[0]))
		for _, value := range values[1:] {
			inserts = append(inserts, fmt.Sprintf("INSERT INTO t (id, c%d) VALUES (%d, %s)", i, len(inserts), value))
		}
	}
	create := "CREATE TABLE t (" + strings.Join(columns, ", ") + ", id int PRIMARY KEY)"
	if source.Plugin == "mysql" {
		create, inserts[0] = create+" CHARSET utf8mb4", "SET sql_mode = ''; "+inserts[0]
	}
	var p *proxy.Proxy
	if source.Exec(create); source.Plugin == "postgresql" {
		source, p = dbrig.BehindProxy(source)
	}
	hashOf := func(target *dbrig.Database, way ...string) []string {
		cmd, out := source.SyncCommand(target, slices.Concat(flags, way, []string{"-o", "properties", "--reader", "tls.mode=off"})...)
		if err := cmd.Run(); err != nil {
			t.Fatalf("%v:\n%s", err, out)
		}
		return hashProperty.FindAllString(out.String(), 1)
	}
	logged, queried := newTarget(t), newTarget(t)
	hashOf(logged, dbrig.ByLog()...)
	source.Exec(strings.Join(inserts, "; ")).Expect("SELECT count(*) FROM t", fmt.Sprint(len(inserts)))
	want := hashOf(queried)
	var lookUps atomic.Int64
	if source.Plugin == "mysql" { // a look-up would find nothing
		source.Exec("SET sql_log_bin = 0; DELETE FROM t; SET sql_log_bin = 1")
	} else {
		p.BeforeRequest(func(request []byte) { lookUps.Add(int64(len(lookUpByID.FindAll(request, 1)))) })
	}
	dbrig.Same(t, "the hash", want, hashOf(logged, dbrig.ByLog()...))
	for i, column := range columns {
		rows := fmt.Sprintf("SELECT id, c%d FROM t WHERE c%[1]d IS NOT NULL ORDER BY id", i)
		dbrig.Same(t, column, queried.Rows(rows), logged.Rows(rows))
	}
	if lookUps.Load() > 0 {
		t.Error("the sync has looked rows up, and not decoded them")
	}
	if source.Plugin == "mysql" {
		source.Exec("SET sql_log_bin = 0; " + strings.Join(inserts, "; ") + "; SET sql_log_bin = 1")
	}
	findsNoDrift(source, logged, append(flags, "--reader", "tls.mode=off")...)
}
