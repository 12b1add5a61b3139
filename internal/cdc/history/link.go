package history

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// linkOp marks the row with which each run of a mergeable history ends.
const linkOp cdc.Op = 'l'

// link is the JSON in _transaction of that row. The links of a table form a chain back to its copy.
type link struct {
	Table string `json:"table"`
	// From is HistoryPlan.Seq, and After that of the run before; 0 in a run with a copy.
	From  int64 `json:"from"`
	After int64 `json:"after"`
	// Rows counts the other rows of the run, without those of a copy.
	Rows int64    `json:"rows"`
	Key  []string `json:"key"`
}

func (l link) text() string {
	text, _ := json.Marshal(l) // numbers and strings always marshal
	return string(text)
}

// chain has the links of a table by their From.
type chain map[int64]link

// follow returns the link of the newest copy, with the Rows of all runs since.
func (c chain) follow() (start link, _ error) {
	var at, rows int64
	for from := range c {
		at = max(at, from)
	}
	if at == 0 {
		return start, unmergeable(remedy.Hint("write it with %s", remedy.Command("copy", "--history=mergeable")), "the source is no mergeable history")
	}
	for key := c[at].Key; at != 0; at = start.After {
		var ok bool
		if start, ok = c[at]; !ok || start.After >= at {
			return start, unmergeable(wholeHint, "the history lacks the run whose _seq begins with %d", at)
		} else if !slices.Equal(start.Key, key) {
			return start, unmergeable("begin a new history", "the key of the history has changed from %q to %q", start.Key, key)
		}
		rows += start.Rows
	}
	start.Rows = rows
	return start, nil
}

const wholeHint = "merge all its partitions or files, while nothing writes to them. If some are lost, begin a new history"

func unmergeable[H remedy.Text](hint H, format string, args ...any) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonMismatch, Op: "find the current rows",
		Err: fmt.Errorf(format, args...)}).WithAdvice(remedy.AsAdvice(hint))
}
