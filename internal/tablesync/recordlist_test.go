package tablesync

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/ledger"
)

func TestEditsOfPositions(t *testing.T) {
	const cursor = `"log":{"at":"1","job":"j"}`
	head := `{"version":1,"source":` + jsonText(source{SourceTables: ledger.SourceTables{Name: "t"}}) + `,"mass_deletes":true,"position":{`
	move := moveCursor(LogCursor{At: "1", Job: "j"}, LogCursor{At: "2"})
	for _, c := range []struct {
		name       string
		change     func(*Position)
		text, want string // want is "" if the text must stay
	}{
		{"moved", move, head + `"basis":"b",` + cursor + `}}`, head + `"basis":"b","log":{"at":"2","job":""}}}`},
		{"other cursor", move, head + `"log":{"at":"1","job":"j","exact":true}, "future":1}}`, ""},
		{"cursor in another field", move, head + `"inferred":{"at":"1","job":"j"}}}`, ""},
		{"release 0.4.0", move, `{"basis":"b",` + cursor + `}`, `{"version":1,"position":{"basis":"b","log":{"at":"2","job":""}}}`},
		{"of a newer weft", move, `{"version":2,"position":{` + cursor + `}}`, ""},
		{"entry of a stream", move, `{"at":"1","job":"j","batch":1}`, ""},
		{"damaged", move, `{` + cursor, ""},
		{"invalidated", invalidateKeepingCursor, head + `"basis":"b",` + cursor + `}}`, head + `"doubt":"` + brokenForeignKey + `",` + cursor + `}}`},
		{"invalid before", invalidateKeepingCursor, head + `"doubt":"d","inferred":{"basis":1}}}`, ""},
	} {
		if c.want == "" {
			c.want = c.text
		}
		if got := editPositions(nil, "", c.change).Change(c.text); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}
