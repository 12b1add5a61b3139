//go:build long

package sqlserver

import "testing"

func TestFewLargeRowsAreSplit(t *testing.T) {
	s := newSchema(t, "CREATE TABLE ~.t (id int PRIMARY KEY, body nvarchar(max), picture varbinary(max), note xml)",
		"INSERT INTO ~.t (id, body) SELECT i, REPLICATE(CAST(N'x' AS nvarchar(max)), 2500000)"+numbers(8))
	splits, err := s.reader("").Splits(t.Context(), 16)
	s.must(err)
	if len(splits) != 2 {
		t.Errorf("40 MB have the splits %v, want 2", splits)
	}
}
