package job

import (
	"cmp"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
)

// Decisions are what the user has allowed one run. They override settings of its plugins, but leave the job the same, so
// that a failed run can continue with them. This is how a run folder stores the flags. A guard asks Spec.Permits.
type Decisions struct {
	// AllowMassDelete lets a run delete unusually many rows.
	AllowMassDelete bool `json:"allowMassDelete,omitempty"`
	// TakeOver lets a sync take over a target that it has not filled.
	TakeOver bool `json:"takeOver,omitempty"`
	// ReplaceOldDay lets a sync replace the snapshot of a day although it has written a later one.
	ReplaceOldDay bool `json:"replaceOldDay,omitempty"`
	// AllowOlder lets a load overwrite the rows of a newer one.
	AllowOlder bool `json:"allowOlder,omitempty"`
	// OnGap is compare for a sync, and restart or skip for a history.
	OnGap string `json:"onGap,omitempty"`
}

// And adds later decisions.
func (d Decisions) And(later Decisions) Decisions {
	return Decisions{AllowMassDelete: d.AllowMassDelete || later.AllowMassDelete, TakeOver: d.TakeOver || later.TakeOver,
		ReplaceOldDay: d.ReplaceOldDay || later.ReplaceOldDay, AllowOlder: d.AllowOlder || later.AllowOlder, OnGap: cmp.Or(later.OnGap, d.OnGap)}
}

// PassesGapOfHistory reports whether OnGap is meant for a history.
func (d Decisions) PassesGapOfHistory() bool {
	return changelog.HistorySettings{OnGap: d.OnGap}.PassesGaps()
}

// IsSync reports whether the settings of a writer have the mode sync.
func IsSync(writer *jsontree.Node) bool {
	mode := func(key string) string { return cmp.Or(writer.Get(key), new(jsontree.Node)).Text }
	return strings.EqualFold(mode("mode"), "sync") || strings.EqualFold(mode("writeMode"), "sync")
}

// IsHistory reports whether the settings of a reader have a history.
func IsHistory(reader *jsontree.Node) bool { return reader.Get("history") != nil }

func (s *Spec) decidedWriter() Side {
	d, edits := s.Setting.Decisions, Edits{}
	if s.Permits(question.MassDelete) {
		edits["/sync/allowMassDelete"] = json.RawMessage("true")
	}
	if s.Permits(question.ForeignRows) {
		edits["/sync/takeOver"] = json.RawMessage("true")
	}
	if s.Permits(question.OldDay) {
		edits["/sync/replaceOldDay"] = json.RawMessage("true")
	}
	if d.OnGap == rowsync.CompareOnGap {
		edits["/sync/onGap"] = json.RawMessage("null") // that is the default
	}
	if d.OnGap == rowsync.SkipGap {
		edits["/sync/onGap"] = json.RawMessage(strconv.Quote(d.OnGap))
	}
	writer := s.Writer.editedIf(IsSync, edits)
	if s.Permits(question.MixedSchemas) {
		return writer.editedIf(func(*jsontree.Node) bool { return true }, Edits{"/mixedSchemas": json.RawMessage("true")})
	}
	return writer
}

func (s *Spec) decidedReader() Side {
	if d := s.Setting.Decisions; d.PassesGapOfHistory() {
		return s.Reader.editedIf(IsHistory, Edits{"/onGap": json.RawMessage(strconv.Quote(d.OnGap))})
	}
	return s.Reader
}

// editedIf leaves settings as they are that the edits do not fit. Decoding reports their mistakes.
func (s Side) editedIf(applies func(*jsontree.Node) bool, edits Edits) Side {
	if len(edits) == 0 {
		return s
	}
	if settings, err := s.edited(edits); err == nil && applies(settings) {
		s.Config = settings.JSON()
	}
	return s
}
