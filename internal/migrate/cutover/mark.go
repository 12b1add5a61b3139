package cutover

import (
	"encoding/json"
	"time"
)

// The states of a mark, in their order. A mirror without a mark is open.
const (
	stateOpen     = ""
	stateClosed   = "closed"
	stateFinished = "finished" // the schema is complete, and the source has not changed
	stateDone     = "done"
)

// mark is the text of a table in sqldb.CutoverTable. One transaction writes the marks of all tables of a mirror.
type mark struct {
	State  string    `json:"state"`
	Closed time.Time `json:"closed"`
	// Proved is the time as of which the rows were proved equal to the source.
	Proved time.Time `json:"proved"`
	// FollowedLog says that the mirror was synced by log, so that the source may have a slot for it.
	FollowedLog bool `json:"log,omitempty"`
	// IsReversed says that the old database has got the records for a sync back.
	IsReversed bool `json:"reversed,omitempty"`
}

// parseMark takes a damaged text for a cut-over that has ended, because the table may be in use.
func parseMark(text string) (m mark) {
	if json.Unmarshal([]byte(text), &m) != nil || m.State != stateClosed && m.State != stateFinished {
		m.State = stateDone
	}
	return m
}

func (m mark) text() string {
	text, _ := json.Marshal(m) // strings and times of today always marshal
	return string(text)
}
