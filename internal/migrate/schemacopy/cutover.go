package schemacopy

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
)

// Missing is an object of the source that the target lacks, or has in another form.
type Missing struct {
	// Kind is a noun in the singular, such as "view".
	Kind   string `json:"kind"`
	Name   string `json:"name"`
	Reason string `json:"reason"`
	// SQL creates it. It is empty if weft does not know how.
	SQL string `json:"sql,omitempty"`
	// AtCutover says that Finish will add it.
	AtCutover bool `json:"at_cutover,omitempty"`
	// OfTables says that it is a table, a column, an index or a constraint, which the run of a table makes.
	OfTables bool `json:"of_tables,omitempty"`
	// Label is that of a setting.
	Label string `json:"-"`
	// SourceSQL and TargetSQL remove the reason, if an administrator runs them on that side.
	SourceSQL string   `json:"-"`
	TargetSQL []string `json:"-"`
}

// Plural returns the kind as job.Lack has it.
func (m Missing) Plural() string {
	switch kind := m.Kind; {
	case strings.HasSuffix(kind, "y") && !strings.HasSuffix(kind, "ey"):
		return strings.TrimSuffix(kind, "y") + "ies"
	case strings.HasSuffix(kind, "x"), strings.HasSuffix(kind, "ss"):
		return kind + "es"
	case strings.HasSuffix(kind, "s"):
		return kind
	}
	return m.Kind + "s"
}

// compare reads all that a plan needs.
func (s *session) compare(ctx context.Context, tables []job.Table) (err error) {
	if s.scope, err = s.findScope(ctx, s.Options, tables); err != nil {
		return err
	}
	return s.read(ctx)
}

// Missing returns what the target lacks of its source, also if the job does not ask for the objects. It changes nothing.
// It returns nothing between two systems, and for a job with one table.
func (l *Listings) Missing(ctx context.Context) (missing []Missing, _ error) {
	err := l.use(ctx, true, func(s *session) error {
		missing = s.check()
		return nil
	})
	return missing, err
}

// earlierFailures returns the errors that earlier runs had with objects. The next try will probably have them too.
func (c *comparison) earlierFailures() map[id]string {
	failures := map[id]string{}
	for _, want := range c.wanted.ordered {
		if r := c.records[want.ID]; r.Failure != "" && r.Failed == digest(want.Definition) && !c.awaitsType(want) {
			failures[want.ID] = r.Failure
		}
	}
	return failures
}

func (c *comparison) check() []Missing {
	p := c.plan(sqlschema.AtCutover, c.earlierFailures())
	isCreated := map[id]bool{}
	for _, s := range p.steps {
		isCreated[s.ID] = s.verb == creates
		if s.verb != creates && s.verb != alters || s.Role == sqlschema.Action || isCreated[s.Of] {
			continue
		}
		m := missingOf(s.object, "it waits for the cut-over")
		if s.Due < sqlschema.AtCutover && len(s.after) == 1 {
			m.Reason = "weft has not copied it yet"
		}
		m.AtCutover = true
		p.missing = append(p.missing, m)
	}
	return p.missing
}

// Finish creates all that waits for the cut-over, refreshes the materialized views, and sets the sequences. It returns
// what the target still lacks, and can be repeated after a kill. Where Listings.Missing returns nothing, it does nothing.
func Finish(ctx context.Context, o Options, tables []job.Table) ([]Missing, error) {
	s := openSession(o, tables)
	if s == nil {
		return nil, nil
	}
	defer s.close()
	s.withActions = true
	if err := s.compare(ctx, tables); err != nil {
		return nil, err
	}
	rest, err := s.converge(ctx, sqlschema.AtCutover)
	for _, next := range rest.steps {
		if next.Role != sqlschema.Action && (next.verb == creates || next.verb == alters) {
			rest.missing = append(rest.missing, missingOf(next.object, "the target has it in another form after weft has set it"))
		}
	}
	return rest.missing, err
}

// ClaimRespelled takes the job of the way back, before the application has started. The cut-over has shown that the objects
// of both sides are equal, except those of some kinds. So where two definitions differ, only the spelling does.
func ClaimRespelled(ctx context.Context, o Options, tables []job.Table, isInDoubt func(kinds string) bool) error {
	s := openSession(o, tables)
	if s == nil {
		return nil
	}
	defer s.close()
	if err := s.compare(ctx, tables); err != nil {
		return err
	}
	var claims []record
	for _, want := range s.wanted.ordered {
		have := s.target.byID[want.ID]
		isPlain := want.Role == sqlschema.Standalone && want.Due < sqlschema.AtCutover && !want.HoldsData && want.Refusal == ""
		if isPlain && have != nil && !s.isCurrent(have, want) && !isInDoubt(missingOf(want, "").Plural()) {
			r := s.recordOf(want)
			r.IsMade, r.Source, r.Target, r.Basis = true, digest(want.Definition), s.targetDigest(have), s.source.basisOf(want)
			claims = append(claims, r)
		}
	}
	return s.records.store(ctx, s.writer, claims)
}

// Forget removes the records of the objects that have come from the job's source, and drops a table of records that is
// then empty. The objects are the user's from then on. It follows Finish, and can be repeated.
func (l *Listings) Forget(ctx context.Context) error {
	if err := forgetDigests(ctx, l.options, l.tables); err != nil {
		return err
	}
	return l.use(ctx, false, func(s *session) error { return s.forget(ctx) })
}

func (s *session) forget(ctx context.Context) error {
	return s.records.forget(ctx, s.writer, s.recordSchemas(), func(r record) bool {
		return r.Origin == s.source.Origin && (s.wanted.has[r.ID] || s.source.byID[r.ID] == nil)
	})
}
