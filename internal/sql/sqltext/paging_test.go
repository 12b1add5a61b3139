package sqltext

import "testing"

func TestPaging(t *testing.T) {
	const query = "SELECT a FROM t ORDER BY a"
	for want, p := range map[string]Paging{
		query + " LIMIT 7":                   {},
		query + " FETCH FIRST 7 ROWS ONLY":   {Suffix: " FETCH FIRST %d ROWS ONLY"},
		"SELECT TOP (7) a FROM t ORDER BY a": {Top: "TOP (%d) "},
	} {
		if got := p.Limit(query, 7); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
