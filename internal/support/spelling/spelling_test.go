package spelling

import "testing"

func TestNearest(t *testing.T) {
	keys := []string{"splitPk", "where", "fetchSize", "table", "column", "customSql"}
	columns := []string{"customer_id", "amount", "created_at", "id", "status"}
	for _, c := range []struct {
		candidates []string
		want       map[string]string
	}{
		{keys, map[string]string{"splitPK": "splitPk", "split_pk": "splitPk", "splitKey": "", "wehre": "where", "tabel": "table",
			"colum": "column", "FETCHSIZE": "fetchSize", "xyz": "", "": "", "custemSql": "customSql"}},
		{columns, map[string]string{"amuont": "amount", "AMOUNT": "amount", "customerid": "customer_id", "create_at": "created_at",
			"di": "id", "cust": "customer_id", "zzz": "", "price": ""}},
	} {
		for word, want := range c.want {
			if got := Nearest(word, c.candidates); got != want {
				t.Errorf("Nearest(%q) = %q, want %q", word, got, want)
			}
		}
	}
}
