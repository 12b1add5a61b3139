package tables

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// Vanished is a table that weft has filled from a table of the job's source, which that source no longer lists.
type Vanished struct {
	job.StaleTable
	// IsGone says that the source certainly lacks its table.
	IsGone bool
	// IsOfJob says that the job would write to it if its table came back. Only then is StaleTable set.
	IsOfJob bool
	// isDenied says that the source forbids the account to read its table.
	isDenied bool

	name  string
	place *place
}

// MayDrop reports whether --prune drops the table.
func (v Vanished) MayDrop() bool { return v.IsGone && v.IsOfJob && v.KeptBecause == "" }

// Retire keeps the table from holding others back.
func (v Vanished) Retire(ctx context.Context) error {
	return v.place.withKeeper(func(keeper plugins.TableKeeper) error { return keeper.RetireTable(ctx, v.name) })
}

// Drop drops the table.
func (v Vanished) Drop(ctx context.Context) error {
	return v.place.withKeeper(func(keeper plugins.TableKeeper) error { return keeper.DropTable(ctx, v.name) })
}

// place is a schema of the target.
type place struct {
	Options // Spec is the job of a table that is synced or replaced there
	id      string
	written map[string]bool // the targets of the run, in lower case
}

func (p *place) withKeeper(use func(plugins.TableKeeper) error) (err error) {
	writer, err := p.Spec.NewWriter(p.Registry, p.Run, nil, p.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	keeper := abilities.OfWriter(writer).TableKeeper // no other writer has a place
	return use(keeper)
}

// placeOf returns empty names for a writer that is no plugins.TableKeeper.
func placeOf(writer plugins.Writer) (id, table string) {
	keeper := abilities.OfWriter(writer).TableKeeper
	if keeper == nil {
		return "", ""
	}
	id, table = keeper.KeptPlace()
	for _, r := range plugins.ResourcesOf(writer) {
		id += fmt.Sprint(" ", r.Servers, r.Database)
	}
	return id, table
}

// placesOf returns the schemas in which a run syncs or replaces tables.
func placesOf(o Options, list []job.Table) (places []*place) {
	byID := map[string]*place{}
	for _, one := range o.Spec.ForTables(list) {
		writer, err := one.NewWriter(o.Registry, o.Run, nil, o.Log)
		if err != nil {
			continue // the table's run reports it
		}
		id, table := placeOf(writer)
		replaces := tablesync.Replaces(writer)
		_ = writer.Close() // it has opened nothing
		if table == "" {
			return nil
		}
		p := byID[id]
		if p == nil {
			p = &place{id: id, written: map[string]bool{}}
			byID[id] = p
		}
		p.written[strings.ToLower(table)] = true
		if replaces && p.Spec == nil && len(one.Table.Sources) > 0 {
			p.Options = o
			p.Spec = one
			places = append(places, p)
		}
	}
	return places
}

// vanishedSearch is the state of FindVanished.
type vanishedSearch struct {
	Options
	source  *catalogue
	servers tablesync.Servers
}

func newVanishedSearch(ctx context.Context, o Options) *vanishedSearch {
	return &vanishedSearch{Options: o, source: &catalogue{list: func(schema string) ([]plugins.Table, error) {
		return o.Spec.ListTables(ctx, o.Registry, o.Run, schema, o.Log)
	}}}
}

// GoneAmong is FindVanished for some tables that weft has synced, but need not have created. They lie beside the target of the
// job of one table. It returns the sorted names of those that the job would write, and that the source certainly lacks.
func GoneAmong(ctx context.Context, o Options, one *job.Spec, candidates []plugins.KeptTable) (names []string, _ error) {
	if len(candidates) == 0 {
		return nil, nil
	}
	s, p := newVanishedSearch(ctx, o), &place{Options: o}
	p.Spec = one
	err := one.WithWriter(o.Registry, o.Run, o.Log, func(writer plugins.Writer) error {
		p.id, _ = placeOf(writer)
		return nil
	})
	if err != nil {
		return nil, err
	}
	for _, table := range candidates {
		v, err := s.examine(ctx, p, table)
		if err != nil {
			return nil, fmt.Errorf("table %s: %w", table.Name, err)
		}
		if v.IsGone && v.IsOfJob {
			names = append(names, table.Name)
		}
	}
	slices.Sort(names)
	return names, nil
}

// FindVanished looks at weft's other tables in the schemas that a run writes, or would write. It needs no earlier run, and changes
// nothing. It asks the source only if there are such tables.
func FindVanished(ctx context.Context, o Options, list []job.Table) (found []Vanished, _ error) {
	if o.Spec.Dialect != plugins.DialectNative {
		return nil, nil
	}
	s := newVanishedSearch(ctx, o)
	places := placesOf(o, list)
	deserted, err := desertedPlaces(ctx, o, places)
	if err != nil {
		return nil, err
	}
	for _, p := range append(places, deserted...) {
		var others []plugins.KeptTable
		err := p.withKeeper(func(keeper plugins.TableKeeper) (err error) {
			others, err = keeper.KeptTables(ctx, func(table string) bool { return p.written[strings.ToLower(table)] })
			return err
		})
		if err != nil && plugins.ReasonOf(err) != plugins.ReasonNotFound { // the first run may create the schema
			return nil, err
		}
		for _, other := range others {
			v, err := s.examine(ctx, p, other)
			if err != nil {
				return nil, fmt.Errorf("table %s: %w", other.Name, err)
			}
			if v.IsGone || v.IsOfJob {
				found = append(found, v)
			}
		}
	}
	slices.SortFunc(found, func(a, b Vanished) int { return cmp.Compare(a.Target, b.Target) })
	return found, nil
}

// examine sets neither IsGone nor IsOfJob for a table that has another source, or still has its own.
func (s *vanishedSearch) examine(ctx context.Context, p *place, table plugins.KeptTable) (v Vanished, err error) {
	v = Vanished{name: table.Name, place: p}
	kept, ok := tablesync.KeptOf(table)
	if !ok {
		return v, nil
	}
	rule, err := s.ruleOf(kept.Origin)
	if err != nil {
		return v, err
	}
	isSelected := rule >= 0
	if !isSelected {
		rule = p.Spec.Table.Rule
	}
	one, err := s.Spec.ForTable(s.Spec.NewTable(s.Registry, rule, kept.Origin.Name, []plugins.Table{kept.Origin}))
	if err != nil {
		return v, nil // the job cannot have read such a table
	}
	reader, err := one.NewReader(s.Registry, s.Run, nil, s.Log)
	if err != nil {
		return v, nil // nor one whose name its system does not allow
	}
	defer job.Close("reader", reader, &err)
	if !kept.IsFrom(ctx, one.Reader.Plugin, reader, &s.servers) {
		return v, nil
	}
	listed, err := s.source.schema(kept.Origin.Schema)
	if err != nil || len(listed.named(kept.Origin.Name)) > 0 {
		return v, err
	}
	if prover := abilities.OfReader(reader).AbsenceProver; prover != nil {
		v.IsGone, err = prover.IsAbsent(ctx, kept.Origin.Schema, kept.Origin.Name)
	}
	if prover := abilities.OfReader(reader).DenialProver; prover != nil && err == nil && isSelected && !v.IsGone {
		v.isDenied, err = prover.IsDenied(ctx, kept.Origin.Schema, kept.Origin.Name)
	}
	if err == nil && isSelected {
		err = s.claim(ctx, &v, one, kept)
	}
	return v, err
}

// claim completes v if it is the target of the job one.
func (s *vanishedSearch) claim(ctx context.Context, v *Vanished, one *job.Spec, kept tablesync.Kept) (err error) {
	writer, err := one.NewWriter(s.Registry, s.Run, nil, s.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	id, table := placeOf(writer)
	if id != v.place.id || table != kept.Name {
		return nil
	}
	v.IsOfJob = true
	v.Target = one.Table.Target
	if !v.IsGone {
		v.KeptBecause = "the source may only hide its table from the account"
		return nil
	}
	v.KeptBecause, err = kept.WhyArchive(ctx, one, s.Registry, writer)
	return err
}

// ruleOf returns the index of the rule that would select a table if it existed; -1 if none would.
func (s *vanishedSearch) ruleOf(t plugins.Table) (int, error) {
	alone := &schema{tables: []plugins.Table{t}, folded: map[string][]plugins.Table{strings.ToLower(t.Name): {t}}}
	matches := func(entry string) bool {
		found, _, _ := alone.find(entry) // List has refused a wrong pattern
		return len(found) > 0
	}
	for i, rule := range s.Spec.Rules {
		if !slices.ContainsFunc(rule.Match, matches) {
			continue
		}
		hasSchema, err := s.hasSchema(rule, t.Schema)
		if err != nil || hasSchema && rule.Skip {
			return -1, err
		}
		if hasSchema {
			return i, nil
		}
	}
	return -1, nil
}

// hasSchema reports whether a rule applies to the schema that the server knows by this name.
func (s *vanishedSearch) hasSchema(rule job.Rule, name string) (bool, error) {
	for _, entry := range Schemas([]job.Rule{rule}) {
		if entry == job.MatchAll || naming.IsRegexp(entry) {
			found, _, err := (&schema{tables: []plugins.Table{{Name: name}}}).matching(entry)
			if len(found) > 0 || err != nil {
				return err == nil, err
			}
			continue
		}
		listed, err := s.source.schema(entry)
		if err != nil {
			return false, err
		}
		if entry == name || len(listed.tables) > 0 && listed.tables[0].Schema == name {
			return true, nil
		}
	}
	return false, nil
}

// StaleTargets reports the tables of the job. isDropped says which of them do not stay.
func StaleTargets(found []Vanished, isDropped func(Vanished) bool) (targets job.StaleTargets) {
	for _, v := range found {
		if isDropped(v) {
			targets.DroppedTables = append(targets.DroppedTables, v.Target)
		} else if v.IsOfJob {
			targets.StaleTables = append(targets.StaleTables, v.StaleTable)
		}
	}
	return targets
}
