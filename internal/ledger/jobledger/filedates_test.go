package jobledger

import "testing"

func TestDatesInThePathsOfTwins(t *testing.T) {
	for _, c := range []struct {
		older, newer     string
		areSame, areKept bool
	}{
		{"pay-1.csv", "pay-1-done.csv", true, true},
		{"market-1.csv", "decided-2.csv", true, true},
		{"pay-2026-03-01.csv", "done/20260301_pay.csv.gz", true, true},
		{"pay-2026-03-01.csv", "pay-2026-03-01.done-20260302.csv", false, true},
		{"pay-2026-03-01.csv", "pay-2026-03-02.csv", false, false},
		{"pay-01.03.2026.csv", "pay-02.03.2026.csv", false, false},
		{"pay260301.csv", "pay260302.csv", false, false},
		{"pay-0301.csv", "pay-0302.csv", false, false},
		{"pay-01Mar.csv", "pay-02Mar.csv", false, false},
		{"pay-monday.csv", "pay-tuesday.csv", false, false},
		{"pay-W09.csv", "pay-W10.csv", false, false},
		{"2026/03/01/pay.csv", "2026/03/02/pay.csv", false, false},
		{"day=1/pay.csv", "day=2/pay.csv", false, false},
	} {
		const folder = "sftp://10.0.0.1:22/in/"
		if areSame, areKept := compareDates(folder+c.older, folder+c.newer); areSame != c.areSame || areKept != c.areKept {
			t.Errorf("%s and %s: same %t, kept %t", c.older, c.newer, areSame, areKept)
		}
	}
}
