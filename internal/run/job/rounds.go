package job

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Rounds is the state of a run with the setting every.
type Rounds struct {
	// Number counts the rounds that have begun. RunID is the run of the newest one.
	Number int64  `json:"number"`
	RunID  string `json:"run_id"`
	// Next is when the next round begins. It is absent during a round.
	Next time.Time `json:"next,omitzero"`
	// Last is the newest round that has ended, and LastSuccess the end of the newest one that has succeeded.
	Last        *RoundEnd `json:"last,omitempty"`
	LastSuccess time.Time `json:"last_success,omitzero"`
	// Total counts all rounds since the run was last started or resumed. It is nil if its process has died.
	Total *RoundTotal `json:"total,omitempty"`
	// Trend has the lag and the rate of about the last hour. It is set while the run is active.
	Trend *Trend `json:"trend,omitempty"`
}

// Trend has the lag and the rate of about the last hour. Its lists have one length, and begin with the oldest point.
type Trend struct {
	// Seconds has the time of each point since the start of the run, the oldest first.
	Seconds []float64 `json:"seconds"`
	// LagSeconds and RowsPerSecond have the lag and the rate at these times.
	LagSeconds    []float64 `json:"lag_seconds"`
	RowsPerSecond []float64 `json:"rows_per_second"`
}

// RoundTotal is what several rounds have done to the target.
type RoundTotal struct {
	// Changes has the committed changes of a sync. Any other job counts RowsWritten.
	Changes     *plugins.Changes `json:"changes,omitempty"`
	RowsWritten int64            `json:"rows_written,omitempty"`
	// RowsPerSecond is the rate of these rows in the last minute. It is 0 after the end of the run.
	RowsPerSecond float64 `json:"rows_per_second"`
}

// Rows counts the inserted, updated, deleted and written rows.
func (t RoundTotal) Rows() int64 {
	if c := t.Changes; c != nil {
		return c.Inserted + c.Updated + c.Deleted
	}
	return t.RowsWritten
}

// RoundEnd is how one round has ended. The folder of its run has the whole Result.
type RoundEnd struct {
	// Number counts the rounds from 1.
	Number int64 `json:"number"`
	// RunID is the id of the round's own run.
	RunID string `json:"run_id"`
	// State says how the round has ended.
	State State `json:"state"`
	// Cause says why it has failed.
	Cause string `json:"cause,omitempty"`
	// Reason is a fixed word for the kind of the failure.
	Reason plugins.Reason `json:"reason,omitempty"`
	// Table is the failed table that the cause is about, in a job with many tables.
	Table string `json:"table,omitempty"`
	// Hint says what to do.
	Hint string `json:"hint,omitempty"`
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice `json:"advice,omitzero"`
	// Facts say as data what the cause says in words.
	Facts Facts `json:"facts,omitzero"`
	// Ended is when the round has ended, and DurationMillis how long it has taken.
	Ended          time.Time `json:"ended"`
	DurationMillis int64     `json:"duration_ms"`
	plugins.Counters
	// Changes is what a sync has done in the round.
	Changes *plugins.Changes `json:"changes,omitempty"`
	// Log is set if the round has read the log of its source.
	Log *changelog.Report `json:"log,omitempty"`
	// Schema names the tables whose definitions have changed, and all that is stale.
	Schema string `json:"schema,omitempty"`
}

// End notes the result of the newest round. A killed round has not ended, because it is resumed.
func (r *Rounds) End(result *Result, at time.Time) {
	if result.State == StateKilled {
		r.keepAudit(result.Log)
		return
	}
	r.Last = &RoundEnd{Number: r.Number, RunID: r.RunID, State: result.State, Cause: result.Cause, Reason: result.Reason,
		Hint: result.Hint, Advice: result.Advice, Ended: at.UTC(),
		Facts: result.Facts, DurationMillis: result.DurationMillis, Counters: result.Counters, Changes: result.Changes, Log: result.Log,
		Schema: SchemaReportOf(result).Brief()}
	failed := slices.DeleteFunc(slices.Clone(result.Tables), func(t TableResult) bool { return t.State != StateFailed })
	if len(failed) > 0 {
		t := WithOwnCause(failed)[0]
		r.Last.Cause, r.Last.Facts = result.Cause+"; table "+t.Table+": "+t.Cause, t.Facts
		r.Last.Reason, r.Last.Table, r.Last.Hint, r.Last.Advice = t.Reason, t.Table, t.Hint, t.Advice
	}
	if result.State == StateSucceeded {
		r.LastSuccess = r.Last.Ended
	}
}

// keepAudit takes what the audit of a killed round has proved and repaired. Such a round may have lasted for days.
func (r *Rounds) keepAudit(killed *changelog.Report) {
	if killed == nil || len(killed.Audit) == 0 || r.Last == nil || r.Last.Log == nil {
		return
	}
	last, log := *r.Last, *r.Last.Log // a status may still read them
	log.Audit, last.Log = killed.Audit, &log
	r.Last = &last
}

// SetRounds gives the result of a repeated run its rounds, and the counts of the last one.
func (r *Result) SetRounds(rounds Rounds) {
	rounds.Next = time.Time{}
	r.Rounds = &rounds
	if last := rounds.Last; last != nil {
		r.Counters, r.Changes = last.Counters, last.Changes
	}
}

// NewRoundID returns the run id of a round. Its random part keeps targets from taking it for a round of a removed run.
func NewRoundID(run string, number int64) string {
	tail := fmt.Sprintf(".round-%d-%s", number, strings.ToLower(rand.Text()[:8]))
	return run[:min(len(run), maxIDBytes-len(tail))] + tail
}

var roundTail = lazyregexp.New(`\.round-\d+-[a-z2-7]{8}$`)

// IsRoundID reports whether an id has the form of NewRoundID.
func IsRoundID(id string) bool { return roundTail().MatchString(id) }

// Repeats reports whether the job runs in rounds.
func (s *Spec) Repeats() bool { return s.Setting.Every > 0 }

// OnlySyncs reports whether all tables of the job have the mode or writeMode sync.
func (s *Spec) OnlySyncs() bool {
	for i := range s.Rules {
		if one, err := s.ForTable(Table{Rule: i}); err != nil || !one.OnlySyncs() {
			return false
		}
	}
	if s.HasTables() {
		return true
	}
	var config struct{ WriteMode, Mode string }
	if json.Unmarshal(s.Writer.Config, &config) != nil {
		return false
	}
	const sync = string(plugins.LoadSync)
	return strings.EqualFold(config.WriteMode, sync) || strings.EqualFold(config.Mode, sync)
}

// MasterFailureWindow is how long a failed master of a repeated run counts towards yarn.maxMasterAttempts.
const MasterFailureWindow = time.Minute
