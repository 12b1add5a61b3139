package am

import (
	"cmp"
	"context"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// beginObjects gives the target the types and functions that the tables may need, if the job copies the schema.
func (l *manyTables) beginObjects(ctx context.Context, list []job.Table) error {
	last := cmp.Or(l.m.o.LastSearch, new(LastSearch))
	l.objects.Store(schemacopy.New(schemacopy.Options(l.catalog), list, &last.objects, l.m.confirmCurrent))
	err := l.copyObjects(ctx, sqlschema.BeforeRows)
	if l.objects.Load().AwaitsEnd() { // the last round may have seen the new catalog only after it had read the objects
		l.m.feed.NoteSchemaChange()
	}
	return err
}

// endObjects gives the target the objects that need the tables. complete are the tables that have had a run, and have
// their foreign keys. In a resumed run their plans may be older than the catalog that this master has read.
func (l *manyTables) endObjects(ctx context.Context, complete []job.Table) error {
	if copier := l.objects.Load(); copier != nil && l.m.feed.IsSync() && l.m.generation == 1 {
		copier.NotePlanned(complete)
	}
	return l.copyObjects(ctx, sqlschema.AfterRows)
}

// copyObjects does a stage of the copy of the schema. It fails only if the rows would fail too.
func (l *manyTables) copyObjects(ctx context.Context, stage sqlschema.Stage) error {
	copier := l.objects.Load()
	if copier == nil {
		return nil
	}
	err := retry.Insist(ctx, l.m.o.Log, step.PrepareDeadline, "copy the objects beside the tables", func(ctx context.Context) error {
		return copier.Sync(ctx, stage)
	})
	switch reason := plugins.ReasonOf(err); {
	case err == nil, ctx.Err() != nil, reason == plugins.ReasonFenced, reason == plugins.ReasonUnreachable, reason == plugins.ReasonAuth:
		return err
	}
	failure := step.FailureOf(err)
	l.m.o.Log.Warn("views, types and the other objects beside the tables are not copied: "+failure.Cause, "subject", "schema", "hint", failure.Remedies())
	return nil
}
