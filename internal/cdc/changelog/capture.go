package changelog

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// LogRange is what a run has captured.
type LogRange struct {
	// End is the next position of all its tables, and Ended when it was taken.
	End   cdc.Position `json:"end"`
	Ended time.Time    `json:"ended"`
	// Oldest is the commit of its first change; zero if it has none.
	Oldest time.Time `json:"oldest,omitzero"`
	// Changes is the largest Change.Number.
	Changes int64 `json:"changes"`
	// Token ties the log range of a history to its position.
	Token string `json:"token,omitempty"`
	// Parts are found by the names of the tables in the run.
	Parts map[string]*Part `json:"parts"`
	// Stop is nil unless a gap has stopped the history of a table.
	Stop *Stop `json:"stop,omitempty"`
}

// Stop is the failure with which a run ends after it has written its log range.
type Stop struct {
	// Sources are the names of the stopped tables.
	Sources []string `json:"sources"`
	Cause   string   `json:"cause"`
	Hint    string   `json:"hint"`
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice `json:"advice,omitzero"`
}

// IsIdle reports whether a table needs no run. w may be nil.
func (w *LogRange) IsIdle(table string) bool {
	return w != nil && w.Parts[table] != nil && w.Parts[table].IsIdle
}

// Part is what a LogRange has of one table.
type Part struct {
	cdc.TableState
	Extent
	// From is where it begins; "" if the log was not read for this table.
	From cdc.Position `json:"from,omitempty"`
	// Seen is a position after all that the target has got from queries; "" if none is known.
	Seen cdc.Position `json:"seen,omitempty"`
	// IsExact says that a stream has left the table exactly as it was at From.
	IsExact bool `json:"exact,omitempty"`
	// Gap says why the table may have further changes. Extent ends before the transaction with the gap.
	Gap string `json:"gap,omitempty"`
	// IsLost says that the log does not continue From. Extent is empty then.
	IsLost      bool `json:"lost,omitempty"`
	IsTruncated bool `json:"truncated,omitempty"`
	// IsIdle says that the table needs no run.
	IsIdle bool `json:"idle,omitempty"`
	// StaleColumns are those that the last run has left in the target.
	StaleColumns []string `json:"stale_columns,omitempty"`
	// Inferred is what the reader of a Replayer has found in the last run.
	Inferred json.RawMessage `json:"inferred,omitempty"`
	// Schema goes into the next position of a sync. KeptValues says that the schema changes in this range have kept all values.
	Schema     StoredSchema `json:"schema,omitempty"`
	KeptValues bool         `json:"kept_values,omitempty"`
	// IsAltered says that the catalog has changed the table since the position, even if it now looks as before.
	IsAltered bool `json:"altered,omitempty"`
	// IsNew says that the target has no position yet.
	IsNew bool `json:"new,omitempty"`
	// Audit is nil in a history.
	Audit *audit.Table `json:"audit,omitempty"`
	// Unwritten is set if a follower knows that the table is idle up to From, while its record still has this older cursor.
	Unwritten *StoredCursor `json:"unwritten,omitempty"`
	// History is set if the changes become rows. Next is the mark after them.
	History *HistoryPlan `json:"history,omitempty"`
	Next    *Mark        `json:"next,omitempty"`
}

// StoredCursor is the position in the record of a table, with the fields of the same names in Part.
type StoredCursor struct {
	From    cdc.Position `json:"from"`
	Seen    cdc.Position `json:"seen,omitempty"`
	IsExact bool         `json:"exact,omitempty"`
}

// IsStopped reports whether the history of the table cannot go on after this log range.
func (p *Part) IsStopped() bool { return p.Next != nil && p.Next.Gap != "" }

// Start is the position of one table; From is "" if it has none.
type Start struct {
	// Name is the name of the table in the run.
	Name   string
	Shards []cdc.Table
	From   cdc.Position
	// Seen is a position after all that the target has got from queries; see cdc.TableRequest.
	Seen cdc.Position
}

// Report is what the result of a run says about the log.
type Report struct {
	// Changes counts the changes that the run has read from the log.
	Changes int64 `json:"changes"`
	// DelayMillis is the replication lag: how long the oldest change has waited until the run ended. Without changes, the end of the
	// log range counts.
	DelayMillis int64 `json:"delay_ms"`
	cdc.Retention
	// StoppedTables names the tables of a history that have stopped at a gap. The run has written all other changes.
	StoppedTables []string `json:"stopped_tables,omitempty"`
	// ComparedTables are those that a sync reads whole again and again.
	ComparedTables []ComparedTable `json:"compared_tables,omitempty"`
	// Audit has an entry for each table of a sync that follows the log, by their names.
	Audit []audit.Status `json:"audit,omitempty"`
}

// ComparedTable is a table whose changes a sync cannot take from the log, for a reason that lasts.
type ComparedTable struct {
	// Table is the name in the source.
	Table string `json:"table"`
	// Code is the kind of the reason, such as not_logged, and Because its text.
	Code    string `json:"code"`
	Because string `json:"because"`
	// Remedy is the SQL or the step that ends the comparisons; "" if weft knows none.
	Remedy string `json:"remedy,omitempty"`
}

// HasStoppedTables reports whether a run has failed only for the gaps of some tables. r may be nil.
func (r *Report) HasStoppedTables() bool { return r != nil && len(r.StoppedTables) > 0 }

// AuditSummary sums up the field Audit.
func (r *Report) AuditSummary() audit.Summary { return audit.Summarize(r.Audit) }

// AuditOf returns the entry of a table in the field Audit; nil if it has none. The only table of a job may have any name.
func (r *Report) AuditOf(table string) *audit.Status {
	at, ok := slices.BinarySearchFunc(r.Audit, table, func(s audit.Status, name string) int { return strings.Compare(s.Table, name) })
	if !ok && (table != "" || len(r.Audit) != 1) {
		return nil
	}
	return &r.Audit[at]
}

// DelaySeconds is DelayMillis in seconds.
func (r *Report) DelaySeconds() float64 { return float64(r.DelayMillis) / 1000 }

// Report describes the log range at the end of its run.
func (w *LogRange) Report(r cdc.Retention) *Report {
	delay := time.Since(w.Ended)
	if !w.Oldest.IsZero() {
		delay = max(delay, time.Since(w.Oldest))
	}
	return &Report{Changes: w.Changes, DelayMillis: delay.Milliseconds(), Retention: r}
}

// Capture spools the changes of tables from their positions up to now. Call Log.AwaitVisible before a table is copied in
// place of its changes.
func Capture(ctx context.Context, log cdc.Log, spool Spool, starts []Start) (*LogRange, error) {
	w, err := NewLogRange(ctx, log, starts)
	if err != nil {
		return nil, err
	}
	return w, w.Fill(ctx, log, spool, starts)
}

// NewLogRange describes the tables, and takes the end of the log. The log range has no changes yet.
func NewLogRange(ctx context.Context, log cdc.Log, starts []Start) (*LogRange, error) {
	tables := make([][]cdc.Table, len(starts))
	for i, s := range starts {
		tables[i] = s.Shards
	}
	if err := RefusalOf(log.Check(ctx, slices.Concat(tables...))); err != nil {
		return nil, err
	}
	states, err := InspectShards(ctx, log, tables) // first, so that the next run notices what changes from now on
	if err != nil {
		return nil, err
	}
	w := &LogRange{Ended: time.Now().UTC(), Parts: map[string]*Part{}}
	if w.End, err = log.End(ctx); err != nil {
		return nil, err
	}
	for i, s := range starts {
		part := &Part{TableState: states[i]}
		if part.Unlogged == "" && s.From != "" {
			part.From, part.Seen = s.From, s.Seen
		}
		w.Parts[s.Name] = part
	}
	return w, nil
}

// ConfirmPartitions follows NewLogRange. It forgets each list that may not be that at the end of the log range.
func (w *LogRange) ConfirmPartitions(ctx context.Context, log cdc.Log, starts []Start) error {
	if !slices.ContainsFunc(starts, func(s Start) bool { return w.Parts[s.Name].Partitioning != nil }) {
		return nil
	}
	var tables [][]cdc.Table
	for _, s := range starts {
		tables = append(tables, s.Shards)
	}
	states, err := InspectShards(ctx, log, tables)
	for i, state := range states {
		if part := w.Parts[starts[i].Name]; !part.Partitioning.Equal(state.Partitioning) {
			part.Partitioning = nil
		}
	}
	return err
}

// Fill spools the changes of some tables of a new log range. It reads the log once for each different position, because a
// log follows the definitions of the tables from where it begins.
func (w *LogRange) Fill(ctx context.Context, log cdc.Log, spool Spool, starts []Start) error {
	type beginning struct{ from, seen cdc.Position }
	reads := map[beginning]*spoolRead{}
	for _, s := range starts {
		part := w.Parts[s.Name]
		if part.From == "" {
			continue
		}
		at := beginning{from: part.From}
		if _, isOfThisServer := log.OffsetOf(part.From, w.End); !isOfThisServer { // Seen decides whether it survives the failover
			at.seen = part.Seen
		}
		r := cmp.Or(reads[at], &spoolRead{logRange: w})
		reads[at] = r
		for _, shard := range s.Shards {
			r.tables = append(r.tables, cdc.TableRequest{Table: shard, From: part.From, Seen: part.Seen})
			r.parts = append(r.parts, part)
			r.isMerged = append(r.isMerged, len(s.Shards) > 1)
		}
	}
	for _, r := range reads {
		if err := r.run(ctx, log, spool); err != nil {
			return err
		}
	}
	return nil
}

// RefusalOf joins the failures of Log.Check.
func RefusalOf(found []plugins.Finding) error {
	found = slices.DeleteFunc(found, func(f plugins.Finding) bool { return f.Severity != plugins.Fail })
	if len(found) == 0 {
		return nil
	}
	var hints []plugins.Advice
	for _, f := range found {
		hints = append(hints, remedy.OfFinding(f))
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: cmp.Or(found[0].Reason, plugins.ReasonConfig), Op: "read the log of the source",
		Err: &Refusal{found}}).WithAdvice(remedy.Join("\n", hints...))
}

// Refusal is the cause in the error of RefusalOf. Each finding keeps its own hint.
type Refusal struct{ Findings []plugins.Finding }

// Error joins the texts of the findings.
func (r *Refusal) Error() string {
	var texts []string
	for _, f := range r.Findings {
		texts = append(texts, f.Text)
	}
	return strings.Join(texts, "; ")
}

// spoolRead is the destination that spools the tables with the same position. Its lists have an entry for each shard.
type spoolRead struct {
	storing
	logRange *LogRange
	tables   []cdc.TableRequest
	parts    []*Part
	isMerged []bool
	writer   *spoolWriter
}

func (r *spoolRead) run(ctx context.Context, log cdc.Log, spool Spool) error {
	r.writer = spool.newWriter(ctx, len(r.tables))
	r.writer.changes = r.logRange.Changes
	found, err := collect(ctx, log, cdc.Request{Tables: r.tables, End: r.logRange.End, Until: r.logRange.End, AwaitsVisible: true}, r)
	lost, isLost := errors.AsType[*cdc.LostError](err)
	if err == nil || isLost {
		err = r.writer.flush()
	}
	if err = cmp.Or(err, r.writer.close()); err != nil {
		_ = spool.FS.RemoveAll(ctx, path.Join(spool.Dir, r.writer.name)) // otherwise it goes with the whole spool
		return err
	}
	for i, part := range r.parts {
		part.Gap = cmp.Or(part.Gap, found.Tables[i].Gap)
		part.Unordered = cmp.Or(found.Tables[i].Unordered, part.Unordered)
		if isLost { // the changes may be those of a restored server
			part.Gap, part.IsLost = cmp.Or(part.Gap, lost.Why), true
		} else {
			part.Extent = r.writer.tables[i].Extent
		}
	}
	r.logRange.Changes = r.writer.changes
	return nil
}

func (r *spoolRead) add(table int, c *cdc.Change) error {
	if r.isMerged[table] {
		return gapError("the table is merged from several, and has changed outside of the stream")
	}
	if oldest := &r.logRange.Oldest; oldest.IsZero() || c.Committed.Before(*oldest) {
		*oldest = c.Committed.UTC()
	}
	if c.Op == cdc.Truncate {
		r.parts[table].IsTruncated = true
	}
	return r.writer.add(table, c)
}

func (r *spoolRead) takeBack(table int, changes int64) { r.writer.tables[table].Changes -= changes }
