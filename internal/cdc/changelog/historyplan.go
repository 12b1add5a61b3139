package changelog

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// HistorySettings are part of the settings of a reader that is a Source.
type HistorySettings struct {
	History     string `json:"history" level:"advanced" values:"copy,now,mergeable" doc:"Reads each change in the log as a row with _op, _seq, _committed_at and _transaction. The history begins with a copy of the table, or now. mergeable is copy with the links that currentRows needs."`
	HistoryName string `json:"historyName" level:"advanced" doc:"The name of the history's position. Runs of the job with the same name continue each other, even if their targets differ."`
	OnGap       string `json:"onGap" level:"advanced" values:"fail,restart,skip" doc:"What a history does if changes are missing. fail is the default, but a mergeable history restarts a table whose schema has changed. restart writes a truncate row and a new copy. skip continues from now."`
}

// Values of HistorySettings.
const (
	StartWithCopy = "copy"
	Mergeable     = "mergeable"
	RestartOnGap  = "restart"
	SkipGap       = "skip"
)

// HistoryOf returns the settings in those of any reader. Their History is "" unless it reads one.
func HistoryOf(config plugins.Config) HistorySettings {
	if c, ok := config.(interface{ historySettings() HistorySettings }); ok {
		return c.historySettings()
	}
	return HistorySettings{}
}

func (s HistorySettings) historySettings() HistorySettings { return s }

// PassesGaps reports whether a run goes on after a gap.
func (s HistorySettings) PassesGaps() bool { return s.OnGap == RestartOnGap || s.OnGap == SkipGap }

// ValidateHistory checks the settings.
func (s HistorySettings) ValidateHistory() []plugins.Finding {
	switch {
	case !slices.Contains([]string{"", StartWithCopy, "now", Mergeable}, s.History):
		return []plugins.Finding{plugins.Misconfigured("history", "history must be copy, now or mergeable", "")}
	case s.History == Mergeable && s.OnGap == SkipGap:
		return []plugins.Finding{plugins.Misconfigured("onGap", "a history with a gap cannot be merged", "use restart")}
	case s.OnGap != "" && s.OnGap != "fail" && !s.PassesGaps():
		return []plugins.Finding{plugins.Misconfigured("onGap", "onGap must be fail, restart or skip", "")}
	case s.History == "" && s.HistoryName+s.OnGap != "":
		return []plugins.Finding{{Severity: plugins.Warn, Key: "history", Text: "historyName and onGap have no effect without history"}}
	}
	return nil
}

// GapHint says how a history goes on after a gap.
var GapHint = remedy.Hint("run the job once with %s, which writes a truncate row and a new copy, or with %s, which continues from now",
	remedy.OnGap.To("restart"), remedy.OnGap.To("skip"))

// HistoryPlan says which rows a run adds to the history of one table.
type HistoryPlan struct {
	Extent
	// Truncates asks for a truncate row, and Copies for the rows of the table. Both have the time Began.
	Truncates bool      `json:"truncates,omitempty"`
	Copies    bool      `json:"copies,omitempty"`
	Began     time.Time `json:"began"`
	// Seq is the _seq of the truncate row. Copied rows have the next one. Each change has two more, one for each image.
	Seq int64 `json:"seq"`
	// EarlierSeq takes the place of Seq for changes that precede the truncate row.
	EarlierSeq int64 `json:"earlier_seq,omitempty"`
	// Key names the columns of the source that identify a row. Without any, each update is a delete and an insert.
	Key []string `json:"key,omitempty"`
	// HasLink asks for a last row that links the run to the one with the Seq After.
	HasLink bool  `json:"link,omitempty"`
	After   int64 `json:"after,omitempty"`
}

// SeqOf returns the _seq of the old image of a change.
func (p *HistoryPlan) SeqOf(c *cdc.Change) int64 { return cmp.Or(p.EarlierSeq, p.Seq) + 2*c.Number }

// BeginsWithTruncate reports whether the first split has a truncate row, which must arrive before the rows of the
// other splits. p may be nil.
func (p *HistoryPlan) BeginsWithTruncate() bool { return p != nil && p.Truncates }

// Mark says up to where a history has one table.
type Mark struct {
	At    cdc.Position   `json:"at"`
	State cdc.TableState `json:"state"`
	// Seen is At, or a later position after a copy. It is "" until the run of that copy has succeeded.
	Seen cdc.Position `json:"seen,omitempty"`
	// Notes are what a DDLClassifier wants to know about the table at At. They are empty if they are unknown.
	Notes json.RawMessage `json:"notes,omitempty"`
	// Source and Target name both ends.
	Source string `json:"source"`
	Target string `json:"target"`
	// Dataset is the name under which a merge finds this mark; "" unless the history is mergeable.
	Dataset string `json:"dataset,omitempty"`
	// AsOf says that the history has all changes that were committed before.
	AsOf time.Time `json:"as_of,omitzero"`
	// IsStaged says that the target shows no row of a run before its commit.
	IsStaged bool `json:"staged,omitempty"`
	// IsFilled says that a target without partitions is known to have rows of the history.
	IsFilled bool `json:"filled,omitempty"`
	// Linked is the HistoryPlan.Seq of the last link; 0 unless the history is mergeable.
	Linked int64 `json:"linked,omitempty"`
	// IsLeftOut says that the last run has not had the table.
	IsLeftOut bool `json:"left_out,omitempty"`
	// Gap says why the history cannot be continued.
	Gap string `json:"gap,omitempty"`
	// MayOverlap says that the table has no key, and that its copy may show changes after At.
	MayOverlap bool `json:"may_overlap,omitempty"`
}
