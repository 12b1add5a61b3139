package schemacopy

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// session compares the two sides of a job, and changes its target.
type session struct {
	Options
	*sides
	comparison
	withActions bool
	// confirm precedes each series of changes, and done follows each step that has succeeded. Both may be nil.
	confirm func(context.Context) error
	done    func(step)

	// failures has the errors of the last series of steps. mayPass says that one was temporary, such as a lock.
	failures map[id]string
	mayPass  bool
}

// openSession returns nil if the job cannot copy objects. It does no I/O. The caller closes the session.
func openSession(o Options, tables []job.Table) *session {
	s := &session{Options: o, sides: openSides(o, tables)}
	if s.sides == nil {
		return nil
	}
	s.alter, s.isRespelled, s.prunes = s.system.Alter, s.system.IsRespelled, o.Spec.Setting.Prune
	return s
}

func (s *session) request(schemas map[string]string) sqlschema.Request {
	_, grants := s.writer.CopiesSchema()
	return sqlschema.Request{Schemas: schemas, WithGrants: grants, WithRows: !s.scope.mayHideValues || s.Spec.IsOfCutover}
}

// read reads both sides at the same time, and the records. It keeps a side that it has already.
func (s *session) read(ctx context.Context) error {
	var reads []func(context.Context) error
	if s.target == nil {
		reads = append(reads, s.readTarget)
	}
	if s.source == nil {
		reads = append(reads, s.readSource)
	}
	err := parallel.Each(ctx, 2, reads, func(ctx context.Context, _ int, read func(context.Context) error) error { return read(ctx) })
	if err != nil {
		return err
	}
	s.addDumpedDefinitions(ctx)
	return s.readRecords(ctx)
}

func (s *session) readSource(ctx context.Context) error {
	r := s.request(s.scope.schemas)
	r.WithActions = s.withActions
	listing, err := s.system.List(ctx, s.reader.QuerySchema, r)
	if err != nil {
		return err
	}
	s.source = newCatalogue(listing)
	s.wanted = s.source.choose(s.scope)
	return nil
}

func (s *session) readTarget(ctx context.Context) error {
	listing, err := s.system.List(ctx, s.writer.QuerySchema, s.request(s.scope.targetSchemas()))
	if err == nil {
		s.target = newCatalogue(listing)
	}
	return err
}

// recordSchemas returns the schemas that may have records.
func (s *session) recordSchemas() []string {
	if s.target.Home != "" {
		return []string{s.target.Home}
	}
	return slices.Sorted(maps.Keys(s.scope.targetSchemas()))
}

func (s *session) readRecords(ctx context.Context) (err error) {
	s.records, err = loadRecords(ctx, s.writer, s.recordSchemas())
	return err
}

// recordOf returns the stored record of an object, or a new one.
func (s *session) recordOf(o *object) record {
	r, isStored := s.records[o.ID]
	if !isStored {
		r = record{ID: o.ID, Origin: s.source.Origin, schema: cmp.Or(s.target.Home, o.Schema)}
	}
	if schemas := s.recordSchemas(); r.schema == "" && len(schemas) > 0 {
		r.schema = schemas[0]
	}
	return r
}

// maxTries limits the successful steps that one stage takes for one object. A setting may need a second one, because
// only then its old value is known.
const maxTries = 2

// converge changes the target until nothing more of a stage succeeds. It follows read, and returns what remains.
func (s *session) converge(ctx context.Context, stage sqlschema.Stage) (plan, error) {
	type try struct {
		id
		verb
	}
	tries := map[try]int{}
	for {
		steps := slices.DeleteFunc(s.plan(stage, nil).steps, func(next step) bool {
			count := tries[try{next.ID, next.verb}]
			return count >= maxTries || count > 0 && next.Role == sqlschema.Action
		})
		succeeded, err := s.run(ctx, steps)
		if err == nil && len(succeeded) > 0 {
			err = s.readTarget(ctx)
			s.addDumpedDefinitions(ctx)
		}
		if err == nil {
			err = s.records.store(ctx, s.writer, s.recordsAfter(stage, steps, succeeded))
		}
		if err != nil {
			return plan{}, err
		}
		if len(succeeded) == 0 {
			return s.plan(stage, s.failures), nil
		}
		for _, done := range succeeded {
			tries[try{done.ID, done.verb}]++
		}
	}
}

// run executes some steps, and returns those that have succeeded. It fails only if the target cannot be used.
func (s *session) run(ctx context.Context, steps []step) (succeeded []step, _ error) {
	s.failures, s.mayPass = map[id]string{}, false
	if len(steps) == 0 {
		return nil, nil
	}
	if s.confirm != nil {
		if err := s.confirm(ctx); err != nil {
			return nil, err
		}
	}
	if err := s.records.store(ctx, s.writer, s.recordsBefore(steps)); err != nil {
		return nil, err
	}
	isUndone := map[id]bool{}
	batchEnd, isBatchDone := 0, false
	for i, next := range steps {
		if i >= batchEnd {
			batch := s.batchOf(steps[i:], isUndone)
			batchEnd = i + len(batch)
			isBatchDone = len(batch) > 1 && s.writer.ChangeSchema(ctx, statementsOf(batch)) == nil // otherwise each step tells its own error
		}
		if next.waitsFor(isUndone) {
			isUndone[next.ID] = true
			continue
		}
		var err error
		if !isBatchDone {
			err = s.writer.ChangeSchema(ctx, next.statements)
		}
		if reason := plugins.ReasonOf(err); err != nil && (ctx.Err() != nil || reason == plugins.ReasonUnreachable || reason == plugins.ReasonAuth) {
			return nil, err
		}
		if err != nil {
			isUndone[next.ID], s.failures[next.ID] = true, err.Error()
			s.mayPass = s.mayPass || retry.MayPass(err)
			continue
		}
		succeeded = append(succeeded, next)
		if s.done != nil {
			s.done(next)
		}
	}
	return succeeded, nil
}

// maxBatch limits the locks of one transaction.
const maxBatch = 50

// batchOf returns the first steps if they can share a transaction. That shortens a cut-over with many triggers.
func (s *session) batchOf(steps []step, isUndone map[id]bool) []step {
	steps = steps[:min(len(steps), maxBatch)]
	end := slices.IndexFunc(steps, func(next step) bool {
		isPlain := next.verb == creates && next.Role == sqlschema.Standalone && next.Due == sqlschema.AtCutover
		return !s.system.IsTransactional || !isPlain || next.waitsFor(isUndone)
	})
	if end < 0 {
		return steps
	}
	return steps[:end]
}

// recordsBefore returns the records that claim the objects of some steps.
func (s *session) recordsBefore(steps []step) (list []record) {
	for _, next := range steps {
		if r := s.recordOf(next.object); next.verb == creates && next.Role == sqlschema.Standalone {
			r.IsMade, r.Source, r.Target = true, "", ""
			list = append(list, r)
		}
	}
	return list
}

// recordsAfter returns the records that describe the target after some steps.
func (s *session) recordsAfter(stage sqlschema.Stage, steps, succeeded []step) (list []record) {
	isFresh, wasTried := map[id]bool{}, map[id]bool{}
	for _, done := range succeeded {
		isFresh[done.ID] = done.verb == creates || done.verb == alters
	}
	for _, tried := range steps {
		wasTried[tried.ID] = true
	}
	for _, want := range s.wanted.ordered {
		// A follower's lists may be older than the large objects, which change no version of a catalog.
		if want.Role != sqlschema.Standalone && want.Role != sqlschema.Setting || want.Kind == sqlschema.KindLargeObjects {
			continue
		}
		r, have := s.recordOf(want), s.target.byID[want.ID]
		isEqual := have != nil && (isFresh[want.ID] || s.isCurrent(have, want))
		if isEqual || wasTried[want.ID] {
			r.Failure, r.Failed = "", ""
		}
		switch {
		case have == nil:
			r = record{ID: r.ID, Origin: r.Origin, Failure: r.Failure, Failed: r.Failed, schema: r.schema}
		case isEqual && want.Role == sqlschema.Setting:
			r.IsMade, r.Origin = len(have.Drop) > 0, s.source.Origin
		case isEqual && r.IsMade:
			r.Origin, r.Memo, r.Source, r.Target = s.source.Origin, want.Memo, digest(want.Definition), s.targetDigest(have)
			if isFresh[want.ID] || stage > sqlschema.BeforeRows {
				r.Basis = s.source.basisOf(want)
			}
		}
		if failure := s.failures[want.ID]; failure != "" && stage < sqlschema.AtCutover { // each cut-over tries again
			r.Failure, r.Failed = failure, digest(want.Definition)
		}
		list = append(list, r)
	}
	for _, r := range s.records {
		if r.Origin == s.source.Origin && s.source.byID[r.ID] == nil && s.target.byID[r.ID] == nil && r.Kind != sqlschema.KindLargeObjects {
			list = append(list, record{ID: r.ID, schema: r.schema})
		}
	}
	return list
}
