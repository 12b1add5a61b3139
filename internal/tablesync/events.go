package tablesync

import (
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// This file translates the settings, the position and the spooled changes of a table for package decide.

// JobOf returns the settings that decide the way of a table. The caller sets Kind and RetriesBefore.
func JobOf(spec *job.Spec, settings rowsync.RecentSettings) decide.Job {
	return decide.Job{OnGap: decide.OnGap(settings.OnGap), Audit: ScheduleOf(spec, settings), Rebuilds: spec.Rebuilds(), Prunes: spec.Setting.Prune}
}

// Inspected returns the event for this position, and for the table as the source describes it now.
func (p Position) Inspected(source cdc.TableState) decide.Inspected {
	stored := decide.Position{
		At:              cdc.Position(p.Log.At),
		Invalid:         p.invalid(),
		Fingerprint:     p.Fingerprint,
		Source:          cdc.TableState{Definition: p.Definition, Storage: p.Storage, Dependencies: p.Dependencies, Partitioning: p.Partitioning},
		Audit:           p.Audit,
		HasStaleColumns: len(p.StaleColumns) > 0 || p.isSourceUnknown,
		IsSourceUnknown: p.isSourceUnknown,
	}
	if p.DirtyRows != nil {
		stored.DirtyRowsTried = p.DirtyRows.Tried
	}
	return decide.Inspected{Now: time.Now(), Stored: stored, Source: source}
}

// HasSource reports whether the position has the digests that the source table has now.
func (p Position) HasSource(now cdc.TableState) bool {
	return p.Definition == now.Definition && p.Storage == now.Storage && p.Dependencies == now.Dependencies
}

// invalid gives WhyInvalid its code. A record stores only the text.
func (p Position) invalid() decide.Reason {
	if p.missing.IsZero() {
		return decide.Because(decide.InvalidPosition, p.WhyInvalid)
	}
	return p.missing
}

// IsMissing reports whether the target has never had a position.
func (p Position) IsMissing() bool { return !p.missing.IsZero() }

// missingPosition stands for the position of a target that has none.
func missingPosition(why decide.Reason) Position {
	return Position{WhyInvalid: why.Text, missing: why, Audit: audit.State{Repairs: true}}
}

// Spooled returns the event for the part of a table in a log range.
func Spooled(part *changelog.Part) decide.Spooled {
	e := decide.Spooled{From: part.From, Changes: part.Changes, Gap: part.Gap, IsLost: part.IsLost, IsTruncated: part.IsTruncated, Unordered: part.Unordered}
	if part.KeptValues {
		e.DDL = &decide.DDL{IsReadable: true}
	}
	return e
}
