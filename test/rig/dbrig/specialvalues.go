package dbrig

import (
	"strings"
	"testing"
)

// AnyDates lets a session of MySQL write invalid dates.
const AnyDates = "SET sql_mode = 'ALLOW_INVALID_DATES'; "

// CheckZeroDates checks that the zero dates of MySQL arrive.
func CheckZeroDates(t *testing.T, source, target *Database) {
	CheckSpecialValues(t, source, target, AnyDates, "k date NOT NULL, a datetime(3), b timestamp NULL, c time",
		"('0000-00-00', '2024-05-00 01:02:03.5', 0, '-838:00'), ('2023-02-30', 0, '2020-01-01', NULL), ('0000-01-01', 0, 0, 0)",
		"('2024-00-00', '2023-02-31', 0, '24:00')", "'0000-00-00'")
}

// CheckSpecialValues has such values in the key of t, and in the table bag without a key.
func CheckSpecialValues(t *testing.T, source, target *Database, session, columns, rows, laterRow, key string) {
	change := func(statement string) {
		source.Exec(session+strings.ReplaceAll(statement, "~", "t"), session+strings.ReplaceAll(statement, "~", "bag"))
	}
	sync := func(want string, flags ...string) {
		t.Helper()
		source.SyncSays(target, 0, want, append(flags, "--setting=verify=checksum")...)
		for _, table := range []string{"t", "bag"} {
			query := "SELECT concat(k), concat(a), concat(b), c FROM " + table + " ORDER BY 1"
			target.Expect(query, source.Rows(query)...)
		}
	}
	change("CREATE TABLE ~ (" + columns + ", n int DEFAULT 1)")
	source.Exec("ALTER TABLE t ADD PRIMARY KEY (k)")
	if source.Plugin == "postgresql" { // an interval makes the rows travel as text
		source.Exec("ALTER TABLE bag REPLICA IDENTITY FULL, ADD i interval")
	}
	change("INSERT INTO ~ (k, a, b, c) VALUES " + rows)
	sync("SUCCEEDED", append(ByLog(), "--by=bag.compare")...)
	change("INSERT INTO ~ (k, a, b, c) VALUES " + laterRow + "; DELETE FROM ~ WHERE k = " + key)
	sync("SUCCEEDED", append(ByLog(), "--by=bag.compare")...)
	sync("SUCCEEDED", "--by=n")
	change("UPDATE ~ SET n = 2, a = " + key + "; INSERT INTO ~ (k, n) VALUES (" + key + ", 2)")
	sync("SUCCEEDED", "--by=n")
	change("DELETE FROM ~ WHERE k = " + key)
	sync("SUCCEEDED")

	saved := SaveSync(t, source.URL()+"/t", target.URL())
	saved.Run()
	saved.Verify(0)
	Says(t, source.Diff(target), 0)
	target.Exec("UPDATE t SET a = NULL")
	saved.Verify(4)
	Says(t, source.Diff(target, "--rows=5"), 4, strings.Trim(key, "'"))
}
