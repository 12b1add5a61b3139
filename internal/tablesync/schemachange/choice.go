package schemachange

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Auto is the value of the setting types that gives a column the type which weft chooses.
const Auto = "auto"

// allColumns is the key of the setting types that matches each column.
const allColumns = "*"

// Choice is a type that the setting types has given a column. A target stores it with its table.
type Choice struct {
	// Column is the name in the target. It is empty if the key has matched a column only in an earlier run.
	Column string `json:"column,omitempty"`
	Type   string `json:"type,omitempty"`
	// Key is that of the entry. It is empty if it is unknown, or if another setting has made the choice.
	Key string `json:"key,omitempty"`
	// IsByType says that the key is a type of the source. Such a choice ends when the column gets another one.
	IsByType bool `json:"by_type,omitempty"`

	// IsInJob says that this job makes the choice, and IsAuto that its entry is Auto. Type is then empty.
	IsInJob bool `json:"-"`
	IsAuto  bool `json:"-"`
}

// ChoiceRequest asks which types the user has chosen.
type ChoiceRequest struct {
	// Types is the setting.
	Types  map[string]string
	Source []plugins.Column
	// Table has the names that a key may put before that of a column; see TableNames.
	Table []string
	// Names has the target's name of each column. Default: those of Source.
	Names []string
	// Earlier is the last Chosen.Stored of the table.
	Earlier []Choice
	// IsDeclared says that the types of Source come from a catalogue. Other types end no earlier choice.
	IsDeclared bool
	// ManyTables says that the setting serves other tables, too. A key may then match nothing.
	ManyTables bool
}

// Chosen is the answer of Choose.
type Chosen struct {
	// Of has the choice for each column of the source. Its Type is empty where weft chooses.
	Of []Choice

	source []plugins.Column
	// lapsed are the keys of the job that have matched a column only in an earlier run.
	lapsed []Choice
}

// Choose applies the setting types. A key is TABLE.COLUMN, the name of a column, a whole declared type, a type without
// its arguments, or *. The first of these wins. "column x" and "type x" say which is meant. An entry of the job comes
// before the choice of an earlier run.
func Choose(r ChoiceRequest) (chosen Chosen, found []plugins.Finding) {
	chosen = Chosen{Of: make([]Choice, len(r.Source)), source: r.Source}
	for i := range r.Source {
		chosen.Of[i] = r.earlierChoice(i)
	}
	best := make([]match, len(r.Source))
	for _, key := range slices.Sorted(maps.Keys(r.Types)) {
		var byName, byType bool
		for i, c := range r.Source {
			m := matchOf(key, r.Table, c)
			byName, byType = byName || m >= nameInAnyCase, byType || m > noMatch && m < nameInAnyCase
			if m > best[i] {
				best[i], chosen.Of[i] = m, r.entryFor(i, key, m)
			}
		}
		switch {
		case byName && byType:
			found = append(found, plugins.Misconfigured("types", fmt.Sprintf("%q is the name of one column and the type of another", key),
				fmt.Sprintf("write %q or %q", "column "+key, "type "+key)))
		case byName || byType || r.ManyTables:
		case slices.ContainsFunc(r.Earlier, func(c Choice) bool { return cmp.Or(c.Key, c.Column) == key }):
			chosen.lapsed = append(chosen.lapsed, Choice{Key: key})
		default:
			found = append(found, plugins.Misconfigured("types", fmt.Sprintf("the source has no column of the name or the type %q", key),
				"weft plan shows the columns and their types"))
		}
	}
	return chosen, found
}

func (r ChoiceRequest) nameOf(i int) string {
	if r.Names == nil {
		return r.Source[i].Name
	}
	return r.Names[i]
}

func (r ChoiceRequest) entryFor(i int, key string, m match) Choice {
	typ := strings.TrimSpace(r.Types[key])
	if IsAuto(typ) {
		return Choice{Column: r.nameOf(i), IsAuto: true}
	}
	return Choice{Column: r.nameOf(i), Type: typ, Key: key, IsByType: m < nameInAnyCase, IsInJob: true}
}

// earlierChoice returns a choice without a type if none holds for the column.
func (r ChoiceRequest) earlierChoice(i int) Choice {
	name := r.nameOf(i)
	at := slices.IndexFunc(r.Earlier, func(c Choice) bool { return c.Column == name })
	if at < 0 || r.Earlier[at].IsByType && r.IsDeclared && matchOf(r.Earlier[at].Key, r.Table, r.Source[i]) == noMatch {
		return Choice{Column: name}
	}
	choice := r.Earlier[at]
	choice.IsInJob = false
	return choice
}

// Stored returns what the next run gets as ChoiceRequest.Earlier.
func (c Chosen) Stored() (choices []Choice) {
	for _, choice := range c.Of {
		if choice.Type != "" {
			choices = append(choices, choice)
		}
	}
	return append(choices, c.lapsed...)
}

// Describe returns the choices for the engine, which names one if it refuses rows.
func (c Chosen) Describe() (types []plugins.ChosenType) {
	for i, choice := range c.Of {
		if choice.Type == "" {
			continue
		}
		name := c.source[i].Name
		entry := typeFlag(cmp.Or(choice.Key, name), choice.Type)
		why, advice := remedy.Hint("%s of an earlier run", entry), remedy.Hint("add %s once", resetFlag(name))
		if choice.IsInJob {
			why, advice = remedy.Hint("%s", entry), remedy.Hint("add %s", resetFlag(name))
		}
		if choice.IsInJob && !choice.IsByType {
			advice = remedy.Hint("write %s in its place", typeFlag(cmp.Or(choice.Key, name), Auto))
		}
		t := plugins.ChosenType{SourceColumn: name, Column: choice.Column}
		t.Hint, t.Advice = remedy.Hint("column %q is %s because of %s: choose a wider type, or %s", choice.Column, choice.Type, why, advice).Fields()
		types = append(types, t)
	}
	return types
}

// UnusedChoices warns if the setting types concerns a table that weft has not created, and that the run leaves as it is.
func UnusedChoices(types map[string]string, source []plugins.Column, setup plugins.Setup) []plugins.Finding {
	request := ChoiceRequest{Types: types, Source: source, Table: TableNames(setup.Table, setup.Definition), ManyTables: true}
	if chosen, _ := Choose(request); chosen.Stored() == nil {
		return nil
	}
	return []plugins.Finding{plugins.Finding{Severity: plugins.Warn, Key: "types", Text: "types has no effect, because weft has not created the table"}.
		WithAdvice(remedy.Hint("change the table by hand; or, in a sync or a copy with %s, %s", remedy.Replace, RebuildHint(setup.Migration)))}
}

// TableNames returns the names of a table in a key of the setting types. They are its name in the run, and that of its source
// with and without the schema. Both arguments may be empty.
func TableNames(inRun string, source *plugins.Definition) []string {
	names := []string{inRun}
	if source != nil {
		names = append(names, source.Name)
	}
	if source != nil && source.Schema != "" {
		names = append(names, source.Schema+"."+source.Name)
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// MatchesAny reports whether a key of the setting types concerns one of the columns. table is a result of TableNames.
func MatchesAny(key string, table []string, source []plugins.Column) bool {
	return slices.ContainsFunc(source, func(c plugins.Column) bool { return matchOf(key, table, c) != noMatch })
}

// IsAuto reports whether a value of the setting types is Auto.
func IsAuto(typ string) bool { return strings.EqualFold(strings.TrimSpace(typ), Auto) }

// ValidateTypes checks the values of the setting types. check says why the target has no such type.
func ValidateTypes(types map[string]string, hint string, check func(typ string) error) (found []plugins.Finding) {
	for _, key := range slices.Sorted(maps.Keys(types)) {
		switch typ := strings.TrimSpace(types[key]); {
		case typ == "":
			found = append(found, plugins.Misconfigured("types", fmt.Sprintf("%.100q has no type", key), hint))
		case IsAuto(typ):
		default:
			if err := check(typ); err != nil {
				found = append(found, plugins.Misconfigured("types", fmt.Sprintf("%.100q: %v", key, err), hint))
			}
		}
	}
	return found
}

// TypeHint names the flag that gives a column of the source a type.
func TypeHint(column, typ string) plugins.Advice {
	return remedy.Hint("add %s", typeFlag("column "+column, typ))
}

// resetFlag gives a column of the source the type that weft chooses. Its name may be that of a type, too.
func resetFlag(column string) remedy.Remedy { return typeFlag("column "+column, Auto) }

func typeFlag(key, typ string) remedy.Remedy { return remedy.Type.To(key + "=" + typ) }

// match grades how a key of the setting types fits a column.
type match int

const (
	noMatch match = iota
	anyColumn
	bareType
	wholeType
	nameInAnyCase
	exactName
	qualifiedInAnyCase
	exactQualified
)

func matchOf(key string, table []string, c plugins.Column) match {
	name, onlyName := strings.CutPrefix(key, "column ")
	typ, onlyType := strings.CutPrefix(key, "type ")
	declared := cmp.Or(c.SourceType, c.Kind.String())
	bare, _ := SplitType(declared)
	switch {
	case key == allColumns:
		return anyColumn
	case !onlyType && slices.ContainsFunc(table, func(t string) bool { return name == t+"."+c.Name }):
		return exactQualified
	case !onlyType && slices.ContainsFunc(table, func(t string) bool { return strings.EqualFold(name, t+"."+c.Name) }):
		return qualifiedInAnyCase
	case !onlyType && name == c.Name:
		return exactName
	case !onlyType && strings.EqualFold(name, c.Name):
		return nameInAnyCase
	case !onlyName && SameType(typ, declared):
		return wholeType
	case !onlyName && SameType(typ, bare):
		return bareType
	}
	return noMatch
}
