package sqlconn

import (
	"fmt"
	"testing"
)

func TestScan(t *testing.T) {
	var name string
	var yes, no bool
	var oid uint32
	null, word, missing := int64(-1), -2, -3
	Scan([]*string{new("a b"), new("t"), new("NO"), new("4294967295"), nil, new("x")}, &name, &yes, &no, &oid, &null, &word, &missing)
	if got := fmt.Sprintln(name, yes, no, oid, null, word, missing); got != "a b true false 4294967295 -1 -2 -3\n" {
		t.Error(got)
	}
}
