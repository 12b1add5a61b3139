package schemacopy

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// weft cannot know each field of each catalog. The server's own tool does, so it compares both sides once more. It also has
// the definitions of rare objects, such as operators.

// dump returns the entries of both sides. covers is that of sqlschema.DumpRequest.
func (s *session) dump(ctx context.Context, covers func(*catalogue, object) bool) (source, target []sqlschema.Entry, _ error) {
	requestOf := func(database sqlschema.Database, side *catalogue, schemas map[string]string) sqlschema.DumpRequest {
		r := sqlschema.DumpRequest{Request: s.request(schemas), Database: database, Listing: side.Listing}
		if covers != nil {
			r.Covers = func(o object) bool { return covers(side, o) }
		}
		return r
	}
	both, err := s.system.Dump(ctx, requestOf(s.reader, s.source, s.scope.schemas), requestOf(s.writer, s.target, s.scope.targetSchemas()))
	if err != nil {
		return nil, nil, err
	}
	return both[0], both[1], nil
}

// addDumpedDefinitions completes the objects with NeedsDump. Without a dump they keep their refusal.
func (s *session) addDumpedDefinitions(ctx context.Context) {
	if s.source.isDumped && s.target.isDumped || !slices.ContainsFunc(s.wanted.ordered, func(o *object) bool { return o.NeedsDump }) {
		return
	}
	source, target, err := s.dump(ctx, nil)
	for side, entries := range map[*catalogue][]sqlschema.Entry{s.source: source, s.target: target} {
		side.isDumped = true
		for _, e := range entries {
			if o := side.byID[e.Object]; o != nil && o.NeedsDump && o.Refusal != "" {
				o.Definition, o.Create, o.Refusal = e.Text(), []string{strings.TrimSuffix(e.Text(), ";")}, ""
			}
		}
	}
	for _, want := range s.wanted.ordered {
		if err != nil && want.NeedsDump && want.Refusal != "" {
			want.Refusal = "weft needs a dump to copy it, but " + err.Error()
		}
	}
}

// dumpComparison leaves out all that the comparison of the catalogs has found already.
type dumpComparison struct {
	*session
	// isKnown has the objects that differ, or that arrive at the cut-over. knownParts has them by their tables.
	isKnown    map[id]bool
	knownParts map[id][]*object
}

// compareDumps returns the differences that neither the plan nor Differences has.
func (s *session) compareDumps(ctx context.Context, p plan) (list []Difference, _ error) {
	source, target, err := s.dump(ctx, func(side *catalogue, o object) bool {
		if o.Kind == sqlschema.KindSchema {
			return s.wanted.hasSchema[o.Schema]
		}
		return s.scope.copies(side.rootOf(&o))
	})
	if err != nil {
		return nil, err
	}
	c := s.newDumpComparison(p)
	inTarget := map[id]sqlschema.Entry{}
	for _, e := range target {
		inTarget[e.ID] = e
	}
	for _, want := range source {
		list = append(list, c.compare(want, want.Lines, inTarget[want.ID].Lines)...)
		delete(inTarget, want.ID)
	}
	for _, have := range target {
		if _, isExtra := inTarget[have.ID]; isExtra && have.Object != (id{}) {
			list = append(list, c.compare(have, nil, have.Lines)...)
		}
	}
	return list, nil
}

func (s *session) newDumpComparison(p plan) *dumpComparison {
	c := &dumpComparison{session: s, isKnown: map[id]bool{}, knownParts: map[id][]*object{}}
	for _, next := range p.steps {
		c.isKnown[next.ID] = true
	}
	for _, m := range p.missing {
		c.isKnown[id{Kind: m.Kind, Name: m.Name}] = true
	}
	for _, have := range s.target.Objects {
		want := s.source.byID[have.ID]
		isRespelled := want != nil && want.Role == sqlschema.Standalone && want.Definition != have.Definition
		c.isKnown[have.ID] = c.isKnown[have.ID] || want == nil || isRespelled
	}
	for known, isKnown := range c.isKnown {
		for _, side := range []*catalogue{s.source, s.target} {
			if o := side.byID[known]; isKnown && o != nil {
				root := side.rootOf(o).ID
				c.knownParts[root] = append(c.knownParts[root], o)
			}
		}
	}
	return c
}

// isLeftOut reports whether the job does not copy an object, or whether it is a part of something that is known to differ.
func (c *dumpComparison) isLeftOut(of id) bool {
	for ; of != (id{}); of = c.source.byID[of].Of {
		if !c.wanted.has[of] || c.isKnown[of] {
			return true
		}
	}
	return false
}

// compare returns one difference or none. The order of columns is a matter of Differences, and no other order has a meaning.
func (c *dumpComparison) compare(e sqlschema.Entry, want, have []sqlschema.Line) []Difference {
	if c.isLeftOut(e.Object) {
		return nil
	}
	root := c.source.rootOf(cmp.Or(c.source.byID[e.Object], new(object)))
	onlySource, onlyTarget := c.unmatched(e, root, want, have), c.unmatched(e, root, have, want)
	if onlySource+onlyTarget == "" {
		return nil
	}
	reason := "the source has " + cmp.Or(onlySource, "nothing") + " where the target has " + cmp.Or(onlyTarget, "nothing")
	way := pick.If(c.source.Product == c.target.Product, Changed, Translated)
	return []Difference{{Missing{Kind: e.Kind, Name: e.Name, Reason: reason, SQL: sqlschema.Entry{Lines: want}.Text()}, way, c.scope.nameInJob(root)}}
}

// unmatched returns the lines of one side that the other side lacks.
func (c *dumpComparison) unmatched(e sqlschema.Entry, root *object, own, other []sqlschema.Line) string {
	counts := map[string]int{}
	for _, line := range other {
		counts[line.Plain]++
	}
	var texts []string
	for _, line := range own {
		counts[line.Plain]--
		explains := func(part *object) bool { return c.system.IsLineOf(*part, e, line.Text) }
		if counts[line.Plain] < 0 && line.Plain != "" && !slices.ContainsFunc(c.knownParts[root.ID], explains) {
			texts = append(texts, strings.TrimSpace(line.Text))
		}
	}
	return strings.Join(texts, " ")
}
