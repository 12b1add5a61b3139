package schemachange

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The values of Request.Policy.
const (
	Follow = "add"
	Fail   = "fail"
	Ignore = "ignore"
)

// Request asks how an existing table follows its source.
type Request struct {
	plugins.Migration
	// Name names the table in messages, as in "table orders".
	Name string
	// Want is what a first run would create today, and Have is the table.
	Want, Have *Table
	// Made is Plan.Made of the last run. It is nil unless weft has created the table. Any other table only gets new
	// columns, and wider types of the same kind.
	Made *Table
	// Policy is the schemaChange that the job names. "" is Follow, but widens an owner's column only after its source has grown.
	Policy string
	// IsDeclared says that Want comes from a catalogue. Inferred types are no reason to rebuild.
	IsDeclared bool
	// WasDeclared says that Made is known to come from a catalogue.
	WasDeclared bool
	// Untyped names the empty columns that are text only because the first files had no rows. They take any type in place.
	Untyped []string
	// CanRebuild says that the run syncs or replaces all rows, and that the target can build a table anew.
	CanRebuild bool
	// ConvertsValues says that a type which cannot follow is no error: the rows that do not fit it are dirty.
	ConvertsValues bool
	// KeepsTypes says that the table is the original of its source. Only the length of a text grows there, and other rows
	// that do not fit are dirty. A column loses its NOT NULL as in a table of weft.
	KeepsTypes bool
	// IsHandedOver says that Rebuild takes a table of the user over. Make sets it if Made is nil.
	IsHandedOver bool
	// IsExact says that the table gets the very types of its source, in place of those of the user.
	IsExact bool
	// IsNullInType says that the type of a column tells whether it takes NULL. A type of the user then keeps that, too.
	IsNullInType bool

	// Parse returns the Kind and the limits of a type of the target. It is needed if the wanted columns have a Source.
	Parse func(typ string) plugins.Column
	// Widen returns a type that holds the values of both columns, and to which the target can change have in place. That
	// is have.Type if the column holds them already.
	Widen func(have, want Column) (wider string, ok bool)
	// Obstacle, if not nil, says why the target cannot do these steps in place; "" if it can.
	Obstacle func([]Step) (string, error)
}

// Plan has the changes of one table.
type Plan struct {
	Steps []Step `json:"steps,omitempty"`
	// WhyRebuilt says why the run builds the table anew; "" if it does the steps in place.
	WhyRebuilt string `json:"why_rebuilt,omitempty"`
	// Ignored are the columns of the source that the policy Ignore leaves out.
	Ignored []string `json:"ignored,omitempty"`
	// Made is what the target stores for the next run; nil if the table is the user's.
	Made *Table `json:"made,omitempty"`
	// BetterTypes are the columns that keep their former types.
	BetterTypes []plugins.BetterType `json:"better_types,omitempty"`
	// Findings name the types that the job asks for, and that the table does not get.
	Findings []plugins.Finding `json:"-"`

	usersTypes    []plugins.ChosenType
	oldNames      map[string][]string
	isOwners      bool
	narrowColumns []string
}

// Changes describes the plan for the engine.
func (p Plan) Changes() plugins.SchemaChanges {
	c := plugins.SchemaChanges{IsRebuilt: p.WhyRebuilt != "", BetterTypes: p.BetterTypes, ChosenTypes: p.usersTypes, OldNames: p.oldNames,
		IsOwners: p.isOwners, NarrowColumns: p.narrowColumns}
	for _, step := range p.Steps {
		c.Steps = append(c.Steps, step.Text)
		if step.Kind == Add {
			c.AddedColumns = append(c.AddedColumns, step.New.Name)
		}
	}
	for _, column := range cmp.Or(p.Made, new(Table)).Columns {
		if column.IsStale {
			c.StaleColumns = append(c.StaleColumns, column.Name)
		}
	}
	return c
}

// RebuildHint names the command that builds a table anew.
func RebuildHint(m plugins.Migration) plugins.Advice {
	return remedy.Hint("run it once with %s", remedy.Rebuild.To(m.Table))
}

// planner holds the state of Make.
type planner struct {
	Request
	plan Plan
	// mayRebuild says that the table is weft's, and that its source can fill a new one.
	mayRebuild bool
	// lacksType says that a column keeps a type other than the one it needs, or the one that the job asks for.
	lacksType bool
}

// Make compares the designs. Its error says why the table cannot follow, and what to do.
func Make(r Request) (Plan, error) {
	p := &planner{Request: r}
	if r.Rebuild {
		if !r.CanRebuild || !r.HasAllRows {
			return Plan{}, refusal(remedy.Hint("leave %s out, and change the table by hand", remedy.Rebuild), "this run cannot rebuild %s: it does not replace all its rows", r.Name)
		}
		p.IsHandedOver = r.IsHandedOver || r.Made == nil
		p.Made = cmp.Or(r.Made, new(Table))
		p.Policy = Follow
		p.IsDeclared = true
		p.plan.WhyRebuilt = "the run asks for it"
	}
	p.IsDeclared = p.IsDeclared || r.CanRebuild && r.HasAllRows && (r.hasOutgrown() || r.HasNewCodes())
	p.mayRebuild = r.CanRebuild && r.HasAllRows && p.IsDeclared && p.Made != nil && p.Policy != Fail && p.Policy != Ignore
	if !p.mayRebuild && len(r.Want.Columns) > 0 && !slices.ContainsFunc(r.Want.Columns, func(c Column) bool { return r.Have.Column(c.Name) != nil }) {
		return Plan{}, refusal("give the columns the names of the table, as the header of a file does, or write to a new table",
			"%s has none of the source's columns, such as %q", r.Name, r.Want.Columns[0].Name)
	}
	p.plan.isOwners = p.Made == nil
	p.compare()
	if p.Policy == Ignore {
		return p.ignored(), nil
	}
	if p.lacksType && p.mayConvert() {
		return Plan{}, ErrNeedsRows
	}
	if err := p.chooseWay(); err != nil {
		return Plan{}, err
	}
	p.plan.oldNames = p.findRenames()
	return p.plan, nil
}

func refusal[H remedy.Text](hint H, format string, args ...any) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Err: fmt.Errorf(format, args...)}).WithAdvice(remedy.AsAdvice(hint))
}

func (p *planner) add(kind Kind, old, next Column, format string, args ...any) {
	p.plan.Steps = append(p.plan.Steps, Step{Kind: kind, Old: old, New: next, Text: fmt.Sprintf(format, args...)})
}

// compare lists the steps, whether or not they are allowed.
func (p *planner) compare() {
	isWanted := map[string]bool{} // by the names in the table
	columns := slices.Clone(p.Want.Columns)
	for i, want := range columns {
		columns[i].HasOddArrays = want.Source != nil && HasOddArrays(*want.Source)
		have := p.Have.Column(want.Name)
		if have == nil || have.Name != want.Name && p.Want.Column(have.Name).Name == have.Name { // that one differs only in case
			p.add(Add, Column{}, want, "column %q is new", want.Name)
			continue
		}
		isWanted[have.Name] = true
		p.compareColumn(*have, &columns[i])
	}
	for _, have := range p.Have.Columns {
		if p.KeepsTypes && have.NotNull && !isWanted[have.Name] && !slices.Contains(p.Have.Key, have.Name) {
			next := have
			next.NotNull = false
			p.add(AllowNull, have, next, "the source has no column %q any more, so it may be NULL now", have.Name)
		}
	}
	if p.Made == nil {
		return
	}
	p.plan.Made = &Table{Columns: columns, Key: p.Want.Key, IsKeyKnown: true}
	for _, have := range p.Have.Columns {
		if made := p.Made.Column(have.Name); made != nil && !isWanted[have.Name] {
			p.compareLost(have, *made)
		}
	}
	p.compareKeys(slices.IndexFunc(p.Have.Key, func(name string) bool { return !isWanted[name] && p.Made.Column(name) != nil }))
}

// compareColumn notes in want what the next run must know.
func (p *planner) compareColumn(have Column, want *Column) {
	next, hasDecidedNull := p.compareType(have, want)
	isOwn := p.Made != nil && p.IsDeclared || p.KeepsTypes && mirrorsNotNull(*want)
	if isOwn && !hasDecidedNull && have.NotNull && !want.NotNull && !slices.Contains(p.Have.Key, have.Name) {
		next.NotNull = false
		p.add(AllowNull, have, next, "column %q may be NULL now", have.Name)
	}
}

// mirrorsNotNull is false for a date, whose mirror takes NULL in place of a zero date.
func mirrorsNotNull(want Column) bool {
	return want.Source != nil && (want.Source.Kind < plugins.KindDate || want.Source.Kind > plugins.KindTimestamp)
}

// compareLost looks at a column that weft has made, and that the source lacks.
func (p *planner) compareLost(have, made Column) {
	if p.Prune {
		p.add(Drop, have, Column{}, "column %q is dropped", have.Name)
		return
	}
	if !made.IsStale || have.NotNull {
		next := have
		next.NotNull = false
		p.add(Retire, have, next, "the source has no column %q any more, so new rows have NULL there", have.Name)
	}
	made.IsStale = true
	p.plan.Made.Columns = append(p.plan.Made.Columns, made)
}

// compareKeys leaves a key that the user has added or removed. Without a rebuild it also leaves one that the source has.
// lost is the place of a column in the key that the source lacks; -1 if there is none.
func (p *planner) compareKeys(lost int) {
	want, have := p.Want.Key, p.Have.Key
	isChanged := p.Rebuild || p.Made.IsKeyKnown && !SameNames(p.Made.Key, want)
	switch {
	case SameNames(want, have):
	case lost >= 0 && len(want) == 0:
		p.add(Rekey, Column{}, Column{}, "the source has no column %q, which identifies the rows", have[lost])
	case lost >= 0, len(want) > 0 && len(have) > 0, isChanged && p.mayRebuild:
		p.add(Rekey, Column{}, Column{}, "the key is (%s), but the table has (%s)", strings.Join(want, ", "), strings.Join(have, ", "))
	case isChanged: // a later run may be able to follow
		p.plan.Made.Key = p.Made.Key
	}
}

// ignored returns the plan that leaves the table as it is.
func (p *planner) ignored() Plan {
	plan := Plan{Made: p.Made}
	for _, step := range p.plan.Steps {
		if step.Kind == Add {
			plan.Ignored = append(plan.Ignored, step.New.Name)
		}
	}
	return plan
}

// chooseWay decides between the steps in place, a rebuild and a refusal.
func (p *planner) chooseWay() (err error) {
	var all, notInPlace []string
	for _, step := range p.plan.Steps {
		all = append(all, step.Text)
		if step.Kind == Retype || step.Kind == Rekey {
			notInPlace = append(notInPlace, step.Text)
		}
	}
	why := strings.Join(notInPlace, "; ")
	switch {
	case all == nil || p.Rebuild:
		return nil
	case why != "":
	case p.Policy == Fail:
		return refusal(`change the table by hand, or set "schemaChange": "add"`, "the source no longer fits %s: %s", p.Name, strings.Join(all, "; "))
	case p.Obstacle != nil:
		if why, err = p.Obstacle(p.plan.Steps); why == "" || err != nil {
			return err
		}
		notInPlace = append(all, why)
	}
	if why == "" || p.mayRebuild {
		p.plan.WhyRebuilt = why
		return nil
	}
	hint := remedy.JobHint("change the table by hand, or %s; with %s the values that do not fit make dirty rows",
		newTableHint, remedy.Writer("schemaChange", "ignore"))
	switch {
	case p.mayConvert():
		return ErrNeedsRows
	case p.CanRebuild && p.CanConvert:
		hint = remedy.Hint("to rebuild the table from its own rows, %s", RebuildHint(p.Migration))
	case p.CanRebuild && p.HasAllRows:
		hint = remedy.Hint("to rebuild the table from its source, %s", RebuildHint(p.Migration))
	}
	return refusal(hint, "the source no longer fits %s: %s", p.Name, strings.Join(notInPlace, "; "))
}
