package syncrig

import (
	"encoding/csv"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/compare"
)

// ForeignCSV is a file with the row that the conformance suite of a sync puts into a target without weft.
const ForeignCSV = "id,v,at\n9,foreign,\n"

// RowsOfFolder returns the rows of all visible CSV files as "id=v". Each file begins with a header.
func RowsOfFolder(t *testing.T, folder compare.Folder) (rows []string) {
	t.Helper()
	names, err := folder.List(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		file, err := folder.Open(t.Context(), name)
		if err != nil {
			t.Fatal(err)
		}
		records, err := csv.NewReader(file).ReadAll()
		file.Close()
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, record := range records[1:] {
			rows = append(rows, record[0]+"="+record[1])
		}
	}
	return rows
}
