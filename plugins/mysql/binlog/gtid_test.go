package binlog

import "testing"

const someUUID = "3e11fa47-71ca-11e1-9e33-c80aa9429562"

func TestGTIDSetMovesBehindTransactions(t *testing.T) {
	for _, c := range []struct{ set, added, want string }{
		{someUUID + ":1-5:7-9", someUUID + ":6", someUUID + ":1-9"},
		{someUUID + ":5", someUUID + ":1-3", someUUID + ":1-3:5"},
		{"0-1-100,\n1-1-7", "0-2-90", "0-2-90,1-1-7"},
	} {
		set, _ := parseGTIDSet(c.set)
		added, _ := parseGTIDSet(c.added)
		set.add(added[0])
		if got := set.String(); got != c.want {
			t.Errorf("%q and %q make %q, want %q", c.set, c.added, got, c.want)
		}
	}
	if set, ok := parseGTIDSet(someUUID + ":1-5:tag:1"); ok {
		t.Errorf("a set with a tag is read as %q", set)
	}
}

func TestGTIDSetKeepsWhatALogHasNotShown(t *testing.T) {
	for _, c := range []struct {
		set, shown, want string
		had              bool
	}{
		{someUUID + ":1-5", someUUID + ":3", someUUID + ":1-2:4-5", true},
		{someUUID + ":1-5", someUUID + ":6", someUUID + ":1-5", false},
		{"0-1-100", "0-1-99", "0-1-100", true},
		{"0-1-100", "0-2-100", "0-1-100", true}, // another server has given out that number
		{"0-1-100", "0-1-100", "", true},
		{"0-1-100", "1-1-1", "0-1-100", false},
	} {
		set, _ := parseGTIDSet(c.set)
		shown, _ := parseGTIDSet(c.shown)
		if had := set.remove(shown[0]); had != c.had || set.String() != c.want {
			t.Errorf("%q without %q is %q, %t; want %q, %t", c.set, c.shown, set, had, c.want, c.had)
		}
	}
}
