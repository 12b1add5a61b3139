package upgrade

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// RecordVersion is the field "version" of each record of a sync that weft writes. Raise it for a change that an older weft
// would misread, and let Record convert the former version. Up to weft 0.9.0, a record had no version.
const RecordVersion = 1

// ErrNewerRecord is in the chain of the error with which Record refuses a text.
var ErrNewerRecord = errors.New("a newer weft has written the record of the target")

// Record returns the stored record of a sync in today's form. A text that is no JSON object stays as it is. The result is
// only for reading: a compare-and-set needs the stored text.
func Record(stored string) (string, error) {
	if version := gjson.Get(stored, "version"); version.Int() > RecordVersion {
		return "", fault.Fatal(plugins.ReasonConfig, "use the version of weft that has written to the target last",
			"%w: it has version %d, and this weft knows %d", ErrNewerRecord, version.Int(), RecordVersion)
	} else if version.Exists() {
		return stored, nil
	}
	var r recordFields
	if json.Unmarshal([]byte(stored), &r) != nil || r == nil {
		return stored, nil
	}
	if r["source"] == nil {
		r.convertFrom040()
	}
	r.noteDirtyRows()
	r.noteKeptRows()
	r.set("version", RecordVersion)
	text, err := json.Marshal(r)
	return string(text), err
}

// recordFields is a JSON object whose values keep their text.
type recordFields map[string]json.RawMessage

// text returns "" if the field is missing.
func (r recordFields) text(name string) string { return gjson.ParseBytes(r[name]).String() }

func (r recordFields) set(name string, value any) {
	r[name], _ = json.Marshal(value) // the callers pass plain values, and parts of valid JSON
}

// convertFrom040 converts a record of weft 0.4.0, which stored no source. It had at most one column of marks. In an SQL
// database it had the fields of the position at the top, and named a run only while that was unfinished.
func (r recordFields) convertFrom040() {
	if mark := r.text("mark"); mark != "" {
		r.set("marks", []string{mark})
	}
	delete(r, "mark")
	if r.text("basis") == "" && r.text("doubt") == "" {
		return
	}
	position := recordFields{}
	for _, name := range []string{"doubt", "basis", "newest", "log", "definition", "storage", "dependencies", "compared"} {
		if value, exists := r[name]; exists {
			position[name] = value
			delete(r, name)
		}
	}
	r.set("position", position)
	if r.text("run") != "" {
		r.set("unfinished", true)
	}
}

// noteDirtyRows marks a position that is invalid because of dirty rows. Up to weft 0.6.0, only the words of its reason said so.
func (r recordFields) noteDirtyRows() {
	var position recordFields
	if strings.Contains(gjson.GetBytes(r["position"], "doubt").String(), "dirty row") && json.Unmarshal(r["position"], &position) == nil {
		position.set("doubt_dirty", true)
		r.set("position", position)
	}
}

// noteKeptRows marks a target that has kept deleted rows. weft 0.6.0 and 0.7.0 have stored only the deviation, which was the
// same for marked rows.
func (r recordFields) noteKeptRows() {
	if r.text("deviation") == "soft deletes" && len(gjson.ParseBytes(r["marks"]).Array()) == 0 {
		r.set("keeps_deleted", true)
	}
}

// RecordOfRows returns the record that knows only the number of rows. weft 0.4.0 had no other in a transactional table of
// Hive, so its commit plans bring none.
func RecordOfRows(rows int64) string { return fmt.Sprintf(`{"rows":%d}`, rows) }

// RecordInHiveProperty returns the record for a property in which weft 0.4.0 has stored a bare number of rows. isConverted is
// false for any other value.
func RecordInHiveProperty(value string) (record string, isConverted bool) {
	rows, err := strconv.ParseInt(value, 10, 64)
	if err != nil {
		return "", false
	}
	return RecordOfRows(rows), true
}

// RecordInIcebergProperty returns the record for a property that has no field "record". weft 0.4.0 had the fields of the record
// beside those of the snapshot.
func RecordInIcebergProperty(property []byte) (json.RawMessage, error) {
	var fields struct {
		Planned  json.RawMessage `json:"planned,omitempty"`
		Mark     json.RawMessage `json:"mark,omitempty"`
		Position json.RawMessage `json:"position,omitempty"`
	}
	if err := json.Unmarshal(property, &fields); err != nil {
		return nil, err
	}
	return json.Marshal(fields)
}

// RecordEntryOfMarks names the row of _weft_synced by which weft 0.4.0 has noted that a column has the marks of deleted rows.
// The name is a digest, so only a caller that has the columns of the table can find them.
func RecordEntryOfMarks(table, column string) string {
	return fmt.Sprintf("_weft marks %x", sha256.Sum256([]byte(table+"\x00"+strings.ToLower(column))))
}

// RecordTableOfClickHouse returns the statement that gives ClickHouse's table of records today's columns; "" if it has them.
// That of weft 0.4.0 had neither records nor designs.
func RecordTableOfClickHouse(table string, hasColumn func(name string) bool) string {
	if hasColumn("design") {
		return ""
	}
	return "ALTER TABLE " + table + " ADD COLUMN IF NOT EXISTS record String, ADD COLUMN IF NOT EXISTS design String"
}

// VisibleRecordFile is the name that the record had in its hidden folder up to 0.9.0. Spark reads such a file for the pattern dir/*.
const VisibleRecordFile = "record"
