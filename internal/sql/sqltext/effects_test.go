package sqltext

import "testing"

func TestMayHaveEffects(t *testing.T) {
	for query, want := range map[string]bool{
		`SELECT g, SUM(a) AS "sum", avg(b)::numeric(10,2) FROM t WHERE x IN (1, 2) AND (y OR z) GROUP BY g`: false,
		`WITH c(a) AS (SELECT 1) SELECT 'bill(1); insert', "update" FROM c -- nextval(`:                     false,
		`SELECT (a + b) * (c - 1) FROM generate_series(1, 3) AS g(n)`:                                       false,
		`at >= UNIX_TIMESTAMP(SUBDATE(CURDATE(), 1))`:                                                       false,
		`SELECT bill(id) FROM t`:                                true,
		`SELECT own.sum(a) FROM t`:                              true,
		`SELECT "Bill" /* x */ (id) FROM t`:                     true,
		`SELECT s.NEXTVAL FROM dual`:                            true,
		`SELECT NEXT VALUE FOR s`:                               true,
		`SELECT @n := @n + 1 FROM t`:                            true,
		`SELECT 1 /*! , bill(1) */`:                             true,
		`WITH d AS (DELETE FROM t RETURNING a) SELECT a FROM d`: true,
		`SELECT 1; DROP TABLE t`:                                true,
	} {
		if got := (Syntax{Quotes: `'"`}).MayHaveEffects(query); got != want {
			t.Errorf("%s: got %t, want %t", query, got, want)
		}
	}
}
