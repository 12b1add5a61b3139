package cascades

import (
	"context"
	"log/slog"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Options describe a run that has a new log range.
type Options struct {
	Run      string
	Registry *plugins.Registry
	Log      *slog.Logger
	LogRange *changelog.LogRange
	Spool    changelog.Spool
	// Tables has all that follow the log, also those that a stream has brought to the end of the log range.
	Tables []Table
	// Continues reports whether the filled log range continues the position of one of Tables, so that it is not compared.
	Continues func(i int) bool
}

// Table is one table of the run.
type Table struct {
	// Name is the name of its part in the log range.
	Name   string
	Spec   *job.Spec
	Shards []cdc.Table
	// Cursor is as far as its target has all changes. Written is the cursor in its record, which may be older in a follower.
	Cursor, Written tablesync.LogCursor
}

// Watcher is a log whose reads also collect the deletes that cascade into the tables of a log range.
type Watcher struct {
	cdc.Log
	// children has the tables that follow cascades.
	children map[cdc.Table]*node
	families map[cdc.Position]*family
}

// Watch returns the log from which a log range is filled for some starts. It does no I/O.
func Watch(o Options, log cdc.Log, starts []changelog.Start) *Watcher {
	w := &Watcher{Log: log, children: map[cdc.Table]*node{}, families: map[cdc.Position]*family{}}
	for _, s := range starts {
		part := o.LogRange.Parts[s.Name]
		if part.From == "" || len(part.Cascades) == 0 {
			continue
		}
		if w.families[part.From] == nil {
			w.families[part.From] = &family{Options: o, log: log, byName: map[string]*node{}}
		}
		child := w.families[part.From].nodeOf(slices.IndexFunc(o.Tables, func(t Table) bool { return t.Name == s.Name }))
		if !slices.ContainsFunc(child.withAncestors(nil), func(n *node) bool { return len(n.Shards) > 1 }) {
			child.isFilled, w.children[s.Shards[0]] = true, child
		}
	}
	return w
}

// Read implements cdc.Log. It asks once more for each ancestor of a child, because that may have another position.
func (w *Watcher) Read(ctx context.Context, r cdc.Request, sink cdc.Sink) error {
	watching := &watchingSink{Sink: sink, first: len(r.Tables)}
	r.Tables = slices.Clone(r.Tables)
	isAsked := map[*node]bool{}
	for i := range watching.first {
		child := w.children[r.Tables[i].Table]
		if child == nil {
			continue
		}
		r.Tables[i].FollowsCascades = true
		for _, n := range child.withAncestors(nil) {
			if isAsked[n] || len(n.children) == 0 {
				continue
			}
			isAsked[n] = true
			ancestor := r.Tables[i]
			ancestor.Table = n.Shards[0]
			r.Tables = append(r.Tables, ancestor)
			watching.ancestors, watching.deletes = append(watching.ancestors, n), append(watching.deletes, loggedDeletes{})
		}
	}
	if len(isAsked) == 0 {
		return w.Log.Read(ctx, r, sink)
	}
	if err := w.Log.Read(ctx, r, watching); err != nil {
		return err
	}
	for i, n := range watching.ancestors { // all reads from one position find the same deletes
		if !n.deletes.hasGap {
			n.deletes = watching.deletes[i]
		}
	}
	return nil
}

// Follow adds the keys of the rows that cascades may have changed to the filled log range, or else gives their table a gap.
func (w *Watcher) Follow(ctx context.Context) error {
	for _, f := range w.families {
		if err := f.follow(ctx); err != nil {
			return err
		}
	}
	return nil
}

// maxDeletedBytes limits the deleted rows of one parent that the master keeps.
const maxDeletedBytes = 32 << 20

// loggedDeletes are the deletes in one table that have cascaded.
type loggedDeletes struct {
	changes []cdc.Change
	bytes   int
	// first is the offset at which the transaction of the first delete begins.
	first cdc.Offset
	// hasGap says that the table has a gap, so its columns may have changed since these deletes.
	hasGap bool
}

// watchingSink keeps the deletes of the tables that a Watcher has added to a request, and passes all else on.
type watchingSink struct {
	cdc.Sink
	// first is the index of the first added table. ancestors and deletes have an entry for each added table.
	first     int
	ancestors []*node
	deletes   []loggedDeletes
	// at is where the open transaction begins.
	at cdc.Offset
}

// Add implements cdc.Sink.
func (s *watchingSink) Add(table int, c *cdc.Change) error {
	const bytesBesideImage = 150
	if table < s.first {
		return s.Sink.Add(table, c)
	}
	if !c.Cascades {
		return nil
	}
	d := &s.deletes[table-s.first]
	if d.bytes == 0 {
		d.first = s.at
	}
	d.bytes += bytesBesideImage + len(c.Before)
	if d.bytes <= maxDeletedBytes {
		d.changes = append(d.changes, cdc.Change{Layout: c.Layout, Before: slices.Clone(c.Before)})
	}
	return nil
}

// Commit implements cdc.Sink.
func (s *watchingSink) Commit(at cdc.Offset, position func() cdc.Position) error {
	s.at = at
	return s.Sink.Commit(at, position)
}

// Gap implements cdc.Sink.
func (s *watchingSink) Gap(table int, why string) {
	if table < s.first {
		s.Sink.Gap(table, why)
	} else {
		s.deletes[table-s.first].hasGap = true
	}
}

// Unordered implements cdc.Sink. The order of the deleted parents does not matter.
func (s *watchingSink) Unordered(table int, why string) {
	if table < s.first {
		s.Sink.Unordered(table, why)
	}
}
