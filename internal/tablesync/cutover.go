package tablesync

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// This file has what a cut-over reads from the record of a table, and the record with which the way back begins.

// Deviation is the way in which a job makes its target differ from its source. Records store these texts.
type Deviation string

// The deviations. The zero value is none.
const (
	Masked      Deviation = "masks"
	SoftDeletes Deviation = "soft deletes"
	Filtered    Deviation = "filter"
	Transformed Deviation = "transform"
)

// DeviationOf returns the first deviation of the job of one table. source has the columns that the job reads. If they are
// unknown, a column that the job adds may count as a mask.
func DeviationOf(spec *job.Spec, settings rowsync.Settings, isFiltered bool, source []plugins.Column) Deviation {
	isInSource := func(name string) bool {
		return source == nil || slices.ContainsFunc(source, func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) })
	}
	switch {
	case !settings.Removes(): // the column of the marks is a transform too
		return SoftDeletes
	case slices.ContainsFunc(transform.Steps(spec.Transforms).Concealed(), isInSource):
		return Masked
	case isFiltered:
		return Filtered
	case len(spec.Transforms) > 0:
		return Transformed
	}
	return ""
}

// Standing is what the record of a table says about its mirror.
type Standing struct {
	// HasRecord is false if weft has never written the table.
	HasRecord    bool
	HasDirtyRows bool
	// IsUnfinished says that the last sync is still at work, or has failed.
	IsUnfinished bool
	Deviation    Deviation
	// KeepsTypes says that the table is the original from which its source was made in another system.
	KeepsTypes bool
	// OriginalColumns is zero for any other table.
	OriginalColumns OriginalColumns
	// Position has the cursor of its stream, if it is in one. Its field Audit is set.
	Position Position
}

// StandingOf reads the text of a record. entry returns the text of another entry of the same list, or "".
func StandingOf(text string, entry func(name string) string) (Standing, error) {
	r, err := parseRecord(plugins.SyncRecord{Text: text})
	if err != nil {
		return Standing{}, err
	}
	s := Standing{HasRecord: r.exists, IsUnfinished: r.IsUnfinished, Deviation: r.Deviation, KeepsTypes: r.KeepsTypes, OriginalColumns: r.OriginalColumns}
	switch { // a copy stores no deviation, and marks outlast the job that has set them
	case len(r.MarkColumns) > 0:
		s.Deviation = SoftDeletes
	case r.Columns != "":
		s.Deviation = cmp.Or(s.Deviation, Masked)
	case r.IsFiltered:
		s.Deviation = cmp.Or(s.Deviation, Filtered)
	}
	if r.Position != nil {
		s.Position = *r.Position
	}
	s.Position.Audit = r.auditState()
	s.HasDirtyRows = s.Position.DirtyRows != nil || s.Position.LacksRows || s.Position.IsInvalidByDirtyRows
	if name := s.Position.Log.Stream; name != "" {
		var stream streamRecord
		_ = json.Unmarshal([]byte(entry((&listedCursor{name: name}).entry())), &stream) // without the entry, the table has no position
		s.Position.Log = stream.LogCursor
		s.Position.Log.Stream = name
	}
	return s, nil
}

// RequireComparison makes the next sync compare some tables of the target's list.
func (t Target) RequireComparison(ctx context.Context, entries []string, why string) error {
	list := t.writer.RecordChanger
	if list == nil {
		return contractError("changelog.RecordChanger")
	}
	return list.ChangeRecords(ctx, editPositions(entries, "", func(p *Position) {
		p.WhyInvalid, p.Fingerprint = cmp.Or(p.WhyInvalid, why), ""
	}))
}

// Handover says that a table of the old database has the rows of the new one, so that a sync back needs no copy.
type Handover struct {
	// Spec is the job of that table in the sync back, and Reader is its reader.
	Spec    *job.Spec
	Reader  plugins.Reader
	Servers *Servers
	// Columns are those of the table in the new database. Only a move between systems needs them.
	Columns []plugins.Column
	// At is the position in the log of the new database at which both are equal, and State describes the table there. With
	// an empty At, the first sync back compares the table.
	At    cdc.Position
	State cdc.TableState
	// Proved is the time as of which the rows were proved equal.
	Proved time.Time
}

// HandoverRecord returns the text of the record with which a table of the old database begins.
func (t Target) HandoverRecord(ctx context.Context, h Handover) (string, error) {
	var from *origin
	if table := h.Spec.Table; table != nil && len(table.Sources) == 1 {
		from = &origin{Schema: table.Sources[0].Schema, Name: table.Sources[0].Name, IsMirrored: true}
	}
	r := record{Source: sourceOf(ctx, h.Spec.Reader.Plugin, h.Reader, from, h.Servers), Audit: audit.State{Repairs: true}}
	r.KeepsTypes = h.Spec.Reader.Plugin != h.Spec.Writer.Plugin
	r.OriginalColumns = r.OriginalColumns.With(h.Columns)
	if h.At == "" {
		return r.text(), nil
	}
	r.Position = &Position{IsHandedOver: true, Log: LogCursor{At: string(h.At), IsExact: true}, Compared: h.Proved,
		Definition: h.State.Definition, Storage: h.State.Storage, Dependencies: h.State.Dependencies}
	hasRows, err := t.hasRows(ctx)
	if err != nil {
		return "", err
	}
	r.IsEmpty = !hasRows
	r.Identity, err = t.identity(ctx)
	return r.text(), err
}
