package schemachange

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// compareType adds the step that the type of a column needs. It returns the column as it will be, and notes in want what
// the next run must know. A type stays unless the source has changed it, or the run asks for another one.
func (p *planner) compareType(have Column, want *Column) (next Column, hasDecidedNull bool) {
	made := p.Made.Column(want.Name)
	p.keepFormerType(have, made, want)
	wanted := *want
	wanted.Name = have.Name
	if p.mayRebuild && made != nil && made.Variant != want.Variant {
		p.add(Retype, have, wanted, "column %q becomes %s", have.Name, strings.TrimSpace(want.Type+" "+want.Variant))
		return wanted, true
	}
	if p.keepsOwnersColumn(have, wanted) {
		return have, false
	}
	isUsers := p.isUsersType(have, made)
	isAsked := want.Choice.IsAuto || want.Choice.IsInJob && (!isUsers || made == nil || made.Type != want.Type)
	hasNewCodes := p.NeedsTextForCodes(*want)
	isCompared := made == nil || made.Type != want.Type || hasNewCodes || p.Rebuild || isAsked && !p.isSame(have, want.Type)
	if isUsers && (!isCompared || p.keepsUsersType(have, made, wanted)) {
		p.noteUsersType(have, wanted)
		wasNotNull := made != nil && made.NotNull
		next = have
		if made != nil && made.Type != want.Type && !p.Rebuild {
			next = p.growOwnersType(have, wanted)
		}
		return next, p.IsNullInType && !wasNotNull && !p.isSame(have, want.Type)
	}
	next = have
	if isCompared {
		wider, ok := p.Widen(have, wanted)
		needsSameSize := p.Rebuild || isAsked || p.IsExact && wider != have.Type
		switch {
		case !ok && hasNewCodes:
			p.add(Retype, have, wanted, "column %q needs %s for codes such as 007 or A-1, but is %s", have.Name, want.Type, have.Type)
			return wanted, true
		case !ok && p.ConvertsValues && !p.mayRebuild && p.Policy != Fail:
			want.Type, p.lacksType = have.Type, true // a later run may be able to follow
		case ok && p.mayRebuild && !p.isAlike(wider, made, wanted, needsSameSize), !ok && p.Made != nil && p.IsDeclared:
			p.add(Retype, have, wanted, "column %q needs %s, but is %s", have.Name, want.Type, have.Type)
			return wanted, true
		case ok && wider != have.Type && (!p.KeepsTypes || limitedText().MatchString(have.Type) && limitedText().MatchString(wider)):
			next.Type, next.IsMeasured = wider, want.IsMeasured || hasNewCodes
			p.add(Widen, have, next, "column %q needs %s in place of %s", have.Name, wider, have.Type)
		}
	}
	if !isUsers && !p.isSame(next, want.Type) {
		want.Left = next.Type
	}
	if isAsked && !p.isSame(next, wanted.Type) {
		p.noteUnmetChoice(next, wanted)
	}
	return next, false
}

// isSame reports whether a type is only another spelling of that of a column.
func (p *planner) isSame(c Column, typ string) bool {
	holds := func(wide, narrow string) bool {
		wider, ok := p.Widen(Column{Name: c.Name, Type: wide}, Column{Name: c.Name, Type: narrow})
		return ok && wider == wide
	}
	return c.Type == typ || typ != "" && holds(c.Type, typ) && holds(typ, c.Type)
}

// isAlike reports whether a wider type is as good as the wanted one: it has another spelling, or only a larger size.
// made may be nil. Its type is spelt like the wanted one, and that of the catalogue may not be.
func (p *planner) isAlike(wider string, made *Column, want Column, needsSameSize bool) bool {
	if back, ok := p.Widen(want, Column{Name: want.Name, Type: wider}); wider == want.Type || ok && back == want.Type {
		return true
	}
	differsInSize := func(other string) bool {
		return strings.EqualFold(sizes().ReplaceAllString(other, ""), sizes().ReplaceAllString(want.Type, ""))
	}
	return !needsSameSize && (differsInSize(wider) || made != nil && differsInSize(made.Type))
}

var limitedText = lazyregexp.New(`^(varchar|character varying)\(\d+\)$`)

var sizes = lazyregexp.New(`\(\d[\d, ]*\)?`)

// keepFormerType lets a column want its former type if it has that, until the user asks for the better one.
func (p *planner) keepFormerType(have Column, made, want *Column) {
	if want.Former == "" || want.Former == want.Type || p.Rebuild || want.Choice.IsAuto || want.Choice.Type != "" {
		return
	}
	hasFormer := p.isSame(have, want.Former)
	if made == nil && !hasFormer || made != nil && made.Type != want.Former {
		return
	}
	want.HasOddArrays = made != nil && made.HasOddArrays // a rebuild would meet those again
	if made != nil && hasFormer && !want.HasOddArrays {
		p.plan.BetterTypes = append(p.plan.BetterTypes, p.BetterType(have.Name, have.Type, want.Type))
	}
	want.Type, want.IsMeasured = want.Former, false
}

// HasOddArrays reports whether the engine passes the arrays of a source's column as texts, because no list holds them.
func HasOddArrays(source plugins.Column) bool {
	return source.Kind == plugins.KindString && source.List == nil && strings.HasSuffix(source.SourceType, "[]")
}

// BetterType describes a column that keeps its former type.
func (r Request) BetterType(column, typ, better string) plugins.BetterType {
	t := plugins.BetterType{Column: column, Type: typ, Better: better}
	t.Hint, t.Advice = r.retypeHint().Fields()
	return t
}

// retypeHint says how the columns of this table get the types of a new one.
func (r Request) retypeHint() plugins.Advice {
	if r.CanRebuild && (r.HasAllRows || r.CanConvert) {
		return RebuildHint(r.Migration)
	}
	return remedy.Hint("change the column in the target, or write to a new table")
}

// isUsersType reports whether the user has given a column its type, by CREATE TABLE or ALTER TABLE. made may be nil.
func (p *planner) isUsersType(have Column, made *Column) bool {
	return p.IsHandedOver || made == nil || !p.isSame(have, made.Left) && !p.isSame(have, made.Type)
}

// keepsUsersType reports whether a type of the user stays in a table that weft could give its own.
func (p *planner) keepsUsersType(have Column, made *Column, want Column) bool {
	if p.IsExact || want.Choice.IsAuto || want.Choice.IsInJob || made == nil && !p.IsHandedOver {
		return false
	}
	if !p.IsHandedOver && made.Type != want.Type && made.Type != want.Former { // the source has changed it, too
		wider, ok := p.Widen(have, want)
		return ok && wider == have.Type || p.hasOwnersKind(have, *made, want)
	}
	if want.Source == nil {
		return false
	}
	fit := fitOf(p.Parse(have.Type), *want.Source)
	return fit == suitable || fit == otherKind && !p.IsHandedOver
}

// noteUsersType lets the engine name the way back, if a type of the user refuses rows.
func (p *planner) noteUsersType(have, want Column) {
	if want.Source == nil || !p.mayRebuild || p.isSame(have, want.Type) {
		return
	}
	p.plan.usersTypes = append(p.plan.usersTypes, plugins.ChosenType{SourceColumn: want.Source.Name, Column: have.Name,
		Hint: fmt.Sprintf("column %q has your type %s: change it, or add %s once", have.Name, have.Type, resetFlag(want.Source.Name))})
}

func (p *planner) noteUnmetChoice(have, want Column) {
	p.lacksType = true
	p.plan.Findings = append(p.plan.Findings, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonSchema, Key: "types",
		Text: fmt.Sprintf("column %q of %s stays %s, although the job asks for %s", have.Name, p.Name, have.Type, want.Type)}.
		WithAdvice(p.retypeHint()))
}
