//go:build long

package oracle

import "testing"

func TestFewLargeRowsAreSplit(t *testing.T) {
	s := newSchema(t, "CREATE TABLE t (id NUMBER PRIMARY KEY, body CLOB, picture BLOB)",
		"INSERT INTO t (id, body) SELECT LEVEL, RPAD(TO_CLOB('x'), 5000000, 'x') FROM dual CONNECT BY LEVEL <= 8")
	if splits := s.splits(s.reader(`{}`)); len(splits) != 2 {
		t.Errorf("40 MB have the splits %v, want 2", splits)
	}
}
