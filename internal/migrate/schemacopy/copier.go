package schemacopy

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
)

// Memory lets the rounds of a repeated run skip the comparison while neither catalogue changes. The zero value is ready.
type Memory struct {
	// tables is a digest of the job's tables, to which scope belongs.
	tables string
	scope  *scope
	// source and wanted belong to sourceVersion, and target to targetVersion.
	source        *catalogue
	wanted        selection
	sourceVersion string
	target        *catalogue
	targetVersion string
	// settled has the version that the target had when each stage last found nothing more to do.
	settled map[sqlschema.Stage]string
	expires time.Time
	// awaited is a digest of the statements that last waited for the end of a run.
	awaited string
	// redefined has the tables that need a run, by their names in the job. It is nil until the source has been read.
	redefined map[string]record
	stale     []job.StaleObject
}

// retryEvery is how often a repeated run tries again what the target has refused. A new privilege changes no version.
const retryEvery = 10 * time.Minute

// Copier copies the objects in one run.
type Copier struct {
	o       Options
	tables  []job.Table
	confirm func(context.Context) error
	// isBetweenSystems says that it copies no object, and only finds the redefined tables.
	isBetweenSystems bool

	mu     sync.Mutex // held during a stage
	memory *Memory
	// redefined has the tables that this run was asked to plan. planned has the records of those for which it has done that.
	redefined map[string]record
	planned   []record
	// awaitsEnd says that new statements wait for the end of this run.
	awaitsEnd bool

	changesMu sync.Mutex
	changes   map[id]*change
	order     []id
	stale     []job.StaleObject
}

// change is what a run has done to one object.
type change struct {
	*object
	existed, exists bool
}

// New returns nil unless Applies is true, or a sync by log translates the schema for another system. confirm fails if the
// run may no longer change the target.
func New(o Options, tables []job.Table, memory *Memory, confirm func(context.Context) error) *Copier {
	isOneSystem := Applies(o, tables)
	if !isOneSystem && !translatesByLog(o, tables) {
		return nil
	}
	var names []string
	for _, t := range tables {
		names = append(names, t.Name, t.Target)
	}
	if key := digest(names...); memory.tables != key || time.Now().After(memory.expires) {
		*memory = Memory{tables: key, expires: time.Now().Add(retryEvery)}
	}
	return &Copier{o: o, tables: tables, confirm: confirm, isBetweenSystems: !isOneSystem, memory: memory, changes: map[id]*change{}, stale: memory.stale}
}

// Sync does all that is due at a stage. An object that the target refuses is no error: Listings.Missing names it.
//
// The stage after the rows takes the source as the stage before them has found it, because the tables may not have a
// later change yet.
func (c *Copier) Sync(ctx context.Context, stage sqlschema.Stage) (err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.isBetweenSystems {
		return c.syncDigests(ctx, stage)
	}
	s, m := openSession(c.o, c.tables), c.memory
	defer s.close()
	if m.scope == nil {
		if m.scope, err = s.findScope(ctx, c.o, c.tables); err != nil {
			return err
		}
	}
	s.scope, s.confirm, s.done = m.scope, c.confirm, c.note
	if stage == sqlschema.BeforeRows || m.source == nil {
		version, err := s.version(ctx, s.reader, s.scope.schemas)
		if err != nil {
			return err
		}
		if version == "" || version != m.sourceVersion || m.source == nil {
			m.source, m.sourceVersion, m.settled = nil, version, map[sqlschema.Stage]string{}
		}
	}
	version, err := s.version(ctx, s.writer, s.scope.targetSchemas())
	if err != nil || version != "" && version == m.settled[stage] && len(c.planned) == 0 {
		return err
	}
	s.source, s.wanted = m.source, m.wanted
	if version != "" && version == m.targetVersion {
		s.target = m.target
	}
	if err := s.read(ctx); err != nil {
		return err
	}
	m.target, m.targetVersion = s.target, version
	if m.source == nil {
		s.warnOfLocale()
		m.source, m.wanted, m.redefined = s.source, s.wanted, s.redefinedTables()
	}
	if err := s.records.store(ctx, s.writer, c.planned); err != nil {
		return err
	}
	c.planned = nil
	rest, err := s.converge(ctx, stage)
	if err != nil {
		return err
	}
	if !s.mayPass { // after a step the target has another version, so the next call compares once more
		m.settled[stage] = version
	}
	if stage == sqlschema.AfterRows {
		c.noteRest(s, rest)
		return nil
	}
	later := statementsOf(s.plan(sqlschema.AfterRows, s.earlierFailures()).steps)
	c.awaitsEnd = len(later) > 0 && digest(later...) != m.awaited
	m.awaited = digest(later...)
	return nil
}

// AwaitsEnd follows the stage before the rows. It reports whether the stage after them has new work. c may be nil.
func (c *Copier) AwaitsEnd() bool {
	if c == nil {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.awaitsEnd
}

// warnOfLocale speaks only before the first table exists, when a new database costs nothing.
func (s *session) warnOfLocale() {
	if s.Log == nil || slices.ContainsFunc(s.target.Objects, func(o object) bool { return s.scope.copies(&o) }) {
		return
	}
	for _, want := range s.wanted.ordered {
		if want.Kind == sqlschema.KindLocale && s.target.byID[want.ID] == nil {
			s.Log.Warn("the target database has another locale or encoding than the source, so texts sort and compare in another way",
				"subject", "schema", "hint", "for a migration, create the database again with "+want.Detail)
		}
	}
}

// version returns "" if the system cannot tell whether a catalogue has changed.
func (s *session) version(ctx context.Context, side sqlschema.Database, schemas map[string]string) (string, error) {
	if s.system.Version == nil {
		return "", nil
	}
	return s.system.Version(ctx, side.QuerySchema, s.request(schemas))
}

func (c *Copier) note(done step) {
	c.changesMu.Lock()
	defer c.changesMu.Unlock()
	if c.changes[done.ID] == nil {
		c.changes[done.ID] = &change{object: done.object, existed: done.verb != creates}
		c.order = append(c.order, done.ID)
	}
	c.changes[done.ID].exists = done.verb == creates || done.verb == alters
}

// noteRest keeps the stale objects for the result. Those whose drop has failed are among them.
func (c *Copier) noteRest(s *session, rest plan) {
	var stale []job.StaleObject
	for _, o := range rest.stale {
		stale = append(stale, job.StaleObject{Object: o.String(), KeptBecause: o.keptBecause})
	}
	for _, next := range rest.steps {
		if failure := s.failures[next.ID]; failure != "" && next.verb == drops {
			stale = append(stale, job.StaleObject{Object: next.String(), KeptBecause: failure})
		}
	}
	c.changesMu.Lock()
	defer c.changesMu.Unlock()
	c.stale, c.memory.stale = stale, stale
}

// Changes returns what the run has done so far; nil if there is nothing to tell, or if c is nil. It leaves out the
// settings of objects that are new or gone.
func (c *Copier) Changes() *job.ObjectChanges {
	if c == nil {
		return nil
	}
	c.changesMu.Lock()
	defer c.changesMu.Unlock()
	all := &job.ObjectChanges{Stale: c.stale}
	for _, changed := range c.order {
		switch one, parent := c.changes[changed], c.changes[c.changes[changed].Of]; {
		case one.Role == sqlschema.Leftover, parent != nil && one.Role == sqlschema.Setting:
		case one.Role == sqlschema.Setting, one.existed && one.exists:
			all.Altered = append(all.Altered, one.String())
		case one.exists:
			all.Created = append(all.Created, one.String())
		default:
			all.Dropped = append(all.Dropped, one.String())
		}
	}
	if !all.HasAny() && len(all.Stale) == 0 {
		return nil
	}
	return all
}

// Statements returns those that a run would execute, for a dry run. A comment says when. It changes nothing.
func Statements(ctx context.Context, o Options, tables []job.Table) ([]string, error) {
	if !Applies(o, tables) {
		return nil, nil
	}
	s := openSession(o, tables)
	defer s.close()
	if err := s.compare(ctx, tables); err != nil {
		return nil, err
	}
	early := s.plan(sqlschema.BeforeRows, nil).steps
	late := s.after(early).plan(sqlschema.AfterRows, nil).steps
	return append(headed("before the tables", early), headed("after the rows", late)...), nil
}

// headed returns the statements of some steps. The first has a comment.
func headed(comment string, steps []step) []string {
	list := statementsOf(steps)
	if len(list) > 0 {
		list[0] = "-- " + comment + "\n" + list[0]
	}
	return list
}
