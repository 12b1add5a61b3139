package sqltext

import (
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestRemovalBy(t *testing.T) {
	all, some := plugins.Removal{Extent: plugins.RemovesAll}, plugins.Removal{Extent: plugins.RemovesSome}
	where := func(condition string, onlyOld bool) plugins.Removal {
		return plugins.Removal{Extent: plugins.RemovesSome, Condition: condition, OnlyOld: onlyOld}
	}
	for text, want := range map[string]plugins.Removal{
		"SET x = 1":                        {},
		"DELETE FROM log WHERE day = 1":    {},
		"TRUNCATE TABLE log":               {},
		"DROP INDEX orders_day":            {},
		"ALTER TABLE orders DROP COLUMN x": {},
		"CREATE TABLE IF NOT EXISTS orders (id INT REFERENCES a ON DELETE CASCADE)": {},
		"truncate `Orders`;":                                       all,
		"-- start again\nDELETE FROM shop.orders":                  all,
		"TRUNCATE items, shop.orders CASCADE":                      all,
		"DELETE FROM orders WHERE 1=1":                             all,
		"DROP TABLE IF EXISTS orders; CREATE TABLE orders (a INT)": all,
		"DELETE FROM orders WHERE day = 'a;b' ; SET x = 1":         where("day = 'a;b'", false),
		"DELETE FROM orders WHERE day < now() - interval 9 day":    where("day < now() - interval 9 day", true),
		"DELETE FROM orders WHERE 5 < day":                         where("5 < day", false),
		"DELETE FROM orders WHERE day >= 1 AND day < 2":            where("day >= 1 AND day < 2", false),
		"DELETE FROM orders WHERE a < 1; DELETE orders WHERE b=2":  where("(a < 1) OR (b=2)", false),
		"ALTER TABLE orders TRUNCATE PARTITION p20260301":          some,
		"TRUNCATE orders_20260301":                                 some,
		"DELETE o FROM orders o JOIN days USING (day)":             some,
		`DELETE FROM orders WHERE name = 'a\'b'`:                   some,
		"CALL clear_day('2026-03-01')":                             {Extent: plugins.MayRemove},
		"SELECT clear_day('2026-03-01')":                           {Extent: plugins.MayRemove},
	} {
		got := RemovalBy([]string{text}, Table{Schema: "shop", Name: "orders"}, '`')
		if got.Statements = ""; got != want {
			t.Errorf("%s: got %+v, want %+v", text, got, want)
		}
	}
}
