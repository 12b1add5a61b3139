package sync

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// clockColumn is a column of SQLite whose default is the current time. layout reads the value of the target. A number has
// the length of its unit in place of a layout.
type clockColumn struct {
	declared, layout string
	unit             time.Duration
}

var clockColumns = []clockColumn{
	{declared: "datetime DEFAULT (strftime('%Y-%m-%d %H:%M:%f', 'now'))", layout: time.DateTime},
	{declared: "datetime DEFAULT (strftime('%Y-%m-%d %H:%M:%f000', 'now'))", layout: time.DateTime},
	{declared: "text DEFAULT CURRENT_TIMESTAMP", layout: time.DateTime},
	{declared: "DEFAULT CURRENT_TIMESTAMP", layout: time.DateTime},
	{declared: "text DEFAULT (strftime('%Y-%m-%dT%H:%M:%fZ', 'now'))", layout: "2006-01-02T15:04:05.000Z"},
	{declared: "text DEFAULT (strftime('%Y-%m-%d %H:%M:%f000', 'now'))", layout: "2006-01-02 15:04:05.000000"},
	{declared: "integer DEFAULT (strftime('%s', 'now'))", unit: time.Second},
	{declared: "text DEFAULT (strftime('%s', 'now'))", unit: time.Second},
	{declared: "integer DEFAULT (unixepoch())", unit: time.Second},
	{declared: "integer DEFAULT (CAST(strftime('%s', 'now') AS INTEGER) * 1000)", unit: time.Millisecond},
}

func (c clockColumn) parse(text string) (time.Time, error) {
	if c.unit == 0 {
		return time.Parse(c.layout, text)
	}
	count, err := strconv.ParseInt(text, 10, 64)
	return time.Unix(0, count*int64(c.unit)), err
}

func TestClocksOfSQLiteStayDefaults(t *testing.T) {
	var declared []string
	for n, c := range clockColumns {
		declared = append(declared, fmt.Sprint("c", n, " ", c.declared))
	}
	for inOtherZone, target := range map[string]*dbrig.Database{"SET TimeZone = 'Asia/Tokyo'; ": dbrig.NewPostgres(t), "SET STATEMENT time_zone = '+09:00' FOR ": dbrig.NewMariaDB(t)} {
		source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, "+strings.Join(declared, ", ")+")", "INSERT INTO t (id) VALUES (1)")
		dbrig.NewUser(t, nil).Says(0, "DONE", "cutover", source.URL(), target.URL(), "--idle=10ms", "--accept-missing=collations")
		began := time.Now()
		target.Exec(inOtherZone + "INSERT INTO t (id) VALUES (2)")
		for n, c := range clockColumns {
			text := target.Rows(fmt.Sprintf("SELECT concat(c%d, '') FROM t WHERE id = 2", n))[0]
			if got, err := c.parse(text); err != nil || got.Before(began.Add(-time.Second)) || got.After(time.Now().Add(time.Second)) {
				t.Errorf("%s gives %s in %s at %v: %v", c.declared, text, target.Plugin, began.UTC(), err)
			}
		}
		defaults := target.Rows("SELECT column_default FROM information_schema.columns WHERE table_name = 't' AND column_name = 'c1' AND '" + target.Name + "' IN (table_schema, table_catalog)")
		if !regexp.MustCompile(`(?i)timestamp\(3\)`).MatchString(defaults[0]) {
			t.Errorf("the clock has no milliseconds in %s: %s", target.Plugin, defaults)
		}
	}
}

func TestBlobsOfUntypedColumnsReachBytes(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (k bytea PRIMARY KEY, v) WITHOUT ROWID",
		"INSERT INTO t VALUES (x'01ff', x'00ff80'), (x'02ff', 'ab'), (x'03ff', 12), (x'04ff', 1.5), (x'05ff', x''), (x'06ff', NULL)")
	source.CopySays(dbrig.NewPostgres(t), 3, "needs a type for bytes", "--type=k=bytea")
	const inPostgreSQL = "SELECT encode(k, 'hex'), coalesce(encode(v, 'hex'), 'none') FROM t ORDER BY 1"
	for _, to := range []struct {
		target *dbrig.Database
		query  string
		flags  []string
	}{
		{dbrig.NewPostgres(t), inPostgreSQL, []string{"--type=k=bytea", "--type=t.v=bytea"}},
		{dbrig.NewPostgres(t).Exec("CREATE TABLE t (k bytea PRIMARY KEY, v bytea)"), inPostgreSQL, nil},
		{dbrig.NewMariaDB(t).Exec("CREATE TABLE t (k varbinary(9) PRIMARY KEY, v blob)"), "SELECT lower(hex(k)), coalesce(lower(hex(v)), 'none') FROM t ORDER BY 1", nil},
	} {
		source.SyncSays(to.target, 0, "SUCCEEDED", to.flags...)
		to.target.Expect(to.query, "01ff|00ff80", "02ff|6162", "03ff|3132", "04ff|312e35", "05ff|", "06ff|none")
		source.SyncSays(to.target, 0, "0 inserted, 0 updated, 0 deleted", to.flags...)
		dbrig.NewUser(t, nil).Says(0, "EQUAL", "diff", source.URL(), to.target.URL())
	}
}

func TestOffsetsOfSQLiteReachInstants(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, at datetime)",
		"INSERT INTO t VALUES (1, '2022-02-08 17:23:33.123456+02:00'), (2, '2022-02-08 17:23:33'), (3, '2022-02-08T17:23:33Z'), "+
			"(4, '2021-10-31 02:30:00+02:00'), (5, '2021-10-31 02:30:00+01:00'), (6, NULL)")
	const instants = "SELECT coalesce((at AT TIME ZONE 'UTC')::text, 'none') FROM t ORDER BY id"
	newTarget := func() *dbrig.Database {
		return dbrig.NewPostgres(t).Exec("CREATE TABLE t (id bigint PRIMARY KEY, at timestamptz)")
	}
	source.CopySays(dbrig.NewPostgres(t), 3, "17:23:33.123456+02:00") // a timestamp keeps no offset
	for zone, local := range map[string]string{"UTC": "2022-02-08 17:23:33", "Europe/Berlin": "2022-02-08 16:23:33"} {
		inZone := "--setting=timezone=" + zone
		copied, synced, created, moved := newTarget(), newTarget(), dbrig.NewPostgres(t), newTarget()
		source.CopySays(copied, 0, "SUCCEEDED", inZone, "--append")
		for target, flags := range map[*dbrig.Database][]string{synced: {inZone}, created: {inZone, "--type=t.at=timestamptz"}} {
			source.SyncSays(target, 0, "SUCCEEDED", flags...)
			source.SyncSays(target, 0, "0 inserted, 0 updated, 0 deleted", flags...)
		}
		user := dbrig.NewUser(t, nil)
		user.Says(0, "DONE", "cutover", source.URL(), moved.URL(), "--idle=10ms", "--data-only", inZone)
		for _, target := range []*dbrig.Database{copied, synced, created, moved} {
			target.Expect(instants, "2022-02-08 15:23:33.123456", local, "2022-02-08 17:23:33", "2021-10-31 00:30:00", "2021-10-31 01:30:00", "none")
		}
		user.Says(0, "EQUAL", "diff", source.URL(), synced.URL(), inZone)
		synced.Exec("UPDATE t SET at = at - interval '1 hour' WHERE id = 5")
		user.Says(4, "DIFFERENT", "diff", source.URL(), synced.URL(), inZone)
	}
}

func TestKeyWithOffsetsIsSynced(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (at datetime PRIMARY KEY, n integer)",
		"INSERT INTO t VALUES ('2021-10-31 02:30:00+02:00', 1), ('2021-10-31 02:30:00+01:00', 2), ('2022-02-08 17:23:33', 3)")
	target := dbrig.NewPostgres(t).Exec("CREATE TABLE t (at timestamptz PRIMARY KEY, n bigint)")
	const inZone = "--setting=timezone=Europe/Berlin"
	source.SyncSays(target, 0, "SUCCEEDED", inZone)
	source.Exec("DELETE FROM t WHERE n = 1", "UPDATE t SET n = n + 10")
	source.SyncSays(target, 0, "0 inserted, 2 updated, 1 deleted", inZone)
	target.Expect("SELECT (at AT TIME ZONE 'UTC')::text, n FROM t ORDER BY at", "2021-10-31 01:30:00|12", "2022-02-08 16:23:33|13")
}

// The text of a time west of UTC sorts before that of the same instant in UTC.
func TestSyncByATimeWithAnOffsetMissesNoRow(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, at datetime)", "INSERT INTO t VALUES (1, '2022-02-08 10:00:00-08:00')")
	target := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id bigint PRIMARY KEY, at timestamptz)")
	source.SyncSays(target, 0, "SUCCEEDED", "--by=at")
	source.Exec("INSERT INTO t VALUES (2, '2022-02-08 10:00:01-08:00')")
	source.SyncSays(target, 0, "1 inserted", "--by=at")
}

// SQLite sorts each text before each BLOB, so no page can continue after a key of which weft has only the bytes.
func TestKeyOfTextsAndBlobsIsReadOnce(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (k uuid PRIMARY KEY) WITHOUT ROWID",
		"WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 30000) INSERT INTO t SELECT iif(i % 2, 'k' || i, CAST('k' || i AS blob)) FROM n")
	target := dbrig.NewPostgres(t).Exec("CREATE TABLE t (k bytea)")
	source.CopySays(target, 0, "SUCCEEDED", "--append")
	target.Expect("SELECT count(*), count(DISTINCT k) FROM t", "30000|30000")
}
