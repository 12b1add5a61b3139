package transform

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// HasSnakeCase reports whether the names of the result are in snake_case.
func (list Steps) HasSnakeCase() bool {
	return slices.ContainsFunc(list, func(s Step) bool { return s.SnakeCase })
}

// snakeCase renames all results. It refuses two columns that would get one name.
func (c *compiler) snakeCase() error {
	if !c.step.SnakeCase {
		return nil
	}
	oldNames := make(map[string]string, len(c.results))
	for i := range c.results {
		r := &c.results[i]
		name := spelling.SnakeCase(r.Name)
		if other, isTaken := oldNames[name]; isTaken {
			refusal := &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Op: "transform",
				Err: fmt.Errorf("the columns %q and %q would both be %q in snake_case", other, r.Name, name)}
			return refusal.WithAdvice(remedy.Hint("give one of them another name with %s, or leave it out with %s", remedy.RenameColumn, remedy.Drop))
		}
		oldNames[name], r.Name = r.Name, name
	}
	return nil
}

func sameSnakeCase(name string) func(string) bool {
	name = spelling.SnakeCase(name)
	return func(other string) bool { return spelling.SnakeCase(other) == name }
}

// spellingsOf returns the names under which the steps compute or rename a column that then gets a name in snake_case.
func (list Steps) spellingsOf(name string) (names []string) {
	for _, s := range list {
		for _, c := range s.Columns {
			names = append(names, c.Name)
		}
		for _, r := range s.Rename {
			names = append(names, r.To)
		}
	}
	is := sameSnakeCase(name)
	return slices.DeleteFunc(names, func(other string) bool { return !is(other) })
}

// referencesInSnakeCase renames the columns of another table, because all tables of a job are spelled alike.
func referencesInSnakeCase(key plugins.ForeignKey) (names []string) {
	for _, name := range key.References {
		names = append(names, spelling.SnakeCase(name))
	}
	return names
}
