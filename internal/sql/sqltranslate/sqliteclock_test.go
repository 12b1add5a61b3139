package sqltranslate

import "testing"

func TestClocksOfSQLite(t *testing.T) {
	for expression, want := range map[string]SQLiteClock{
		"CURRENT_TIMESTAMP":                          "%Y-%m-%d %H:%M:%S",
		"(STRFTIME('%Y-%m-%d %H:%M:%f000', 'NOW'))":  "%Y-%m-%d %H:%M:%f000",
		"strftime('%FT%TZ')":                         "%Y-%m-%dT%H:%M:%SZ",
		"datetime('now', 'subsec')":                  "%Y-%m-%d %H:%M:%f",
		"unixepoch( ) /* seconds */":                 "%s",
		"strftime('%s','now')":                       "%s",
		"strftime('%S','now')":                       "%S",
		"datetime('now', 'localtime')":               "",
		"strftime('%Y-%m-%d', 'now', '+1 day')":      "",
		"strftime('%Y-%m-%d', '2020-01-01')":         "",
		"strftime('%W', 'now')":                      "",
		"strftime('%Y''); DROP TABLE t; --', 'now')": "",
		"(unixepoch()) + (unixepoch())":              "",
		"'CURRENT_TIMESTAMP'":                        "",
	} {
		if got := ParseSQLiteClock(expression); got != want {
			t.Errorf("%s has the format %q, want %q", expression, got, want)
		}
	}
}
