package monitor

import "testing"

func TestConstantsOfAQueryAreNoColumnsOfTheSource(t *testing.T) {
	const settings = `{"query": "select id, '20270104140359', 17, '2027-01-04 10:00:00',\n 'daily', sum(n) as sales_20270104, status, col2, 'last'` +
		` from t where kind = 'status' and day = 'id'", "column": ["'fixed'"]}`
	for name, want := range map[string]bool{"20270104140359": true, "17": true, "2027-01-04 10:00:00": true, "daily": true, "last": true,
		"sales_20270104": true, "fixed": true, "now()": true, "id": false, "status": false, "col2": false, "2026": false, "sales_20261231": false} {
		if got := isNamedAfterValue(name, settings); got != want {
			t.Errorf("the column %s is named after a value: %t, want %t", name, got, want)
		}
	}
}
