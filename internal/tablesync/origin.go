package tablesync

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// origin is the table that a job with many tables has read. The record keeps it for the time when that has vanished.
type origin struct {
	Schema string `json:"schema,omitempty"`
	Name   string `json:"name"`
	IsView bool   `json:"view,omitempty"`
	// IsMirrored says that the run has left no rows in the target but those of this table.
	IsMirrored bool `json:"mirrored,omitempty"`
}

// origin returns nil for merged tables, and in a job with one table.
func (p *Planner) origin() *origin {
	table := p.o.Spec.Table
	if table == nil || len(table.Sources) != 1 {
		return nil
	}
	read := table.Sources[0]
	return &origin{Schema: read.Schema, Name: read.Name, IsView: read.IsView,
		IsMirrored: p.o.Plan.HasAllRows && p.mirrors(p.o.Spec, p.o.Registry)}
}

// Replaces reports whether a writer syncs or replaces its rows, at least those of some partitions.
func Replaces(writer any) bool {
	info := plugins.TargetInfoOf(writer)
	return info.Sync.IsOn || ledger.ReplacesRows(info.Removal)
}

// mirrors reports whether a job removes each row of the target that its source lacks.
func (t Target) mirrors(spec *job.Spec, registry *plugins.Registry) bool {
	info := plugins.TargetInfoOf(t.writer)
	isPart := slices.ContainsFunc(plugins.ResourcesOf(t.writer), func(r plugins.Resource) bool { return r.IsPart })
	if isPart || spec.LoadsPartOfTable() || info.Removal.Extent == plugins.RemovesPartitions {
		return false
	}
	if !info.Sync.IsOn {
		return info.Removal.Extent == plugins.RemovesAll
	}
	settings, err := SettingsOf(spec, registry)
	return err == nil && settings.Removes()
}

// Kept is a table that weft has created, and whose record names the table that it came from.
type Kept struct {
	Name   string
	Origin plugins.Table

	record record
}

// KeptOf returns false if the record names no such table, or if a newer weft has written it.
func KeptOf(table plugins.KeptTable) (Kept, bool) {
	r, err := parseRecord(plugins.SyncRecord{Text: table.Record})
	if err != nil || r.Source == nil || r.Source.Origin == nil {
		return Kept{}, false
	}
	from := r.Source.Origin
	return Kept{Name: table.Name, Origin: plugins.Table{Schema: from.Schema, Name: from.Name, IsView: from.IsView}, record: r.record}, true
}

// IsFrom reports whether the rows came from the table of a reader. That table need not exist.
func (k Kept) IsFrom(ctx context.Context, plugin string, reader plugins.Reader, servers *Servers) bool {
	return sourceOf(ctx, plugin, reader, nil, servers).isSameAs(k.record.Source)
}

// WhyArchive says why the table may be meant to outlast the rows of its source; "" if it is not. The job and the writer
// are those of this table.
func (k Kept) WhyArchive(ctx context.Context, spec *job.Spec, registry *plugins.Registry, writer plugins.Writer) (string, error) {
	target, ok := TargetOf(writer)
	switch {
	case !ok || !target.mirrors(spec, registry):
		return "the job keeps rows that the source has lost", nil
	case !k.record.Source.Origin.IsMirrored || len(k.record.MarkColumns) > 0:
		return "the last run into it has added, marked or kept rows", nil
	case !k.record.IsCopy || target.info().ListFiles != nil:
		return "", nil
	}
	rows, err := target.countRows(ctx, k.record.Rows+1)
	if err != nil || rows <= k.record.Rows {
		return "", err
	}
	return "it has more rows than its recorded copy", nil
}
