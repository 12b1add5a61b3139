package job

import "testing"

func TestFixedDateSelectsTheRows(t *testing.T) {
	for reads, want := range map[string]string{
		`{"path":["/in/orders-20260301.csv"]}`:                 "20260301",
		`{"path":["/in/orders_2026-03-01_*.csv"]}`:             "2026-03-01",
		`{"path":["/in/dt=20260301/part"]}`:                    "20260301",
		`{"where":"d BETWEEN '2026-03-01' AND '2026-03-02'"}`:  "2026-03-02",
		`{"where":"d \u003c= DATE '2026-03-01'"}`:              "2026-03-01",
		`{"where":"d \u003e= '2026-03-01'"}`:                   "",
		`{"where":"d != '2026-03-01' AND id = 2026030100017"}`: "",
		`{"path":["/project-20240115/export.csv"]}`:            "",
	} {
		if got := FixedDateIn(reads); got != want {
			t.Errorf("%s has the date %q, want %q", reads, got, want)
		}
	}
}
