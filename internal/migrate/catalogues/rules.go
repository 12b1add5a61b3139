package catalogues

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/sql/sqltranslate"
	"github.com/weft-hadoop/weft/plugins"
)

// This file compares the rules within columns and keys, for a job with createWith schema between systems.

func isRule(kind inventory.Kind) bool {
	return kind == inventory.NotNull || kind == inventory.Limits || kind == inventory.KeyRules || kind == inventory.Collations
}

// rule is one that the column or the key in the target has not got. The user may have replaced it.
type rule struct {
	kind inventory.Kind
	// name identifies the column or the key in the source. clause tells the rules of one key apart.
	name, clause  string
	reason, ready string
	// substitute is the name of a check, a key or a trigger in the target that replaces the rule.
	substitute string
	// A check of another name replaces it too, if that reads just these columns of the target, and has the text sign.
	columns []string
	sign    string
}

// ruleComparison compares one table of the source with its target.
type ruleComparison struct {
	*tablePair
	// want has the inventory.Contents of the source's table. The other two have the inventory.Rules.
	want, wantRules, haveRules contents
	// columns has the names of the target's columns, in lower case.
	columns map[string]bool
	isMySQL bool // the target
}

// compareRules adds the missing rules of a table. It returns the pair without the substitutes of rules, so that these do
// not count as other checks or keys of the source. A plan cannot tell which rules the run will leave out.
func (c *comparison) compareRules(ctx context.Context, pair *tablePair, t plugins.Table, want contents, database string, target *schema) (*tablePair, error) {
	if !c.asksForSchema || pair.Planned != nil || !sqltranslate.IsBetweenServers(c.Spec.Reader.Plugin, c.Spec.Writer.Plugin) {
		return pair, nil
	}
	sourceRules, err := c.sources.partOf(ctx, c.source(pair.Spec), inventory.Rules, "", t.Schema, t.Name, c.Spec.HasTables())
	if err != nil {
		return nil, err
	}
	targetRules, err := c.targets.partOf(ctx, c.target(pair.Spec), inventory.Rules, database, pair.target.Schema, pair.target.Name, c.Spec.HasTables())
	if err != nil {
		return nil, err
	}
	for _, o := range sourceRules.table("")[inventory.Unknown] {
		c.lackUnknown(o.Name)
	}
	rest := *pair
	rest.have = maps.Clone(pair.have)
	isMySQL := c.Spec.WriterTraits(c.Registry).SQLDialect == plugins.SQLOfMySQL
	r := ruleComparison{&rest, want, sourceRules.table(t.Name), targetRules.table(pair.target.Name), pair.have.names(inventory.Columns), isMySQL}
	rules := slices.DeleteFunc(slices.Concat(r.rulesOfColumns(), r.rulesOfKeys()), func(one rule) bool {
		return r.take(one.substitute, inventory.Checks) || r.take(one.substitute, inventory.Keys) || target.hasTrigger(one.substitute)
	})
	for _, one := range slices.DeleteFunc(rules, r.takeOtherCheck) {
		c.lack(place{one.kind, t.Schema, t.Name, one.name}, pair)
		m := &c.missing[len(c.missing)-1]
		m.Reason, m.Ready = one.reason, one.ready
		if one.clause != "" {
			m.Name += " (" + one.clause + ")"
		}
	}
	return &rest, nil
}

// hasTrigger looks at all tables, because a trigger for a foreign key belongs to the other table.
func (s *schema) hasTrigger(name string) bool {
	if s.triggers == nil {
		s.triggers = map[string]bool{}
		for _, table := range s.tables {
			maps.Copy(s.triggers, table.names(inventory.Triggers))
		}
	}
	return s.triggers[name]
}

// take removes an object from those of the target, and reports whether it was there.
func (r ruleComparison) take(name string, kind inventory.Kind) bool {
	before := len(r.have[kind])
	r.have[kind] = slices.DeleteFunc(slices.Clone(r.have[kind]), func(o inventory.Object) bool { return strings.EqualFold(o.Name, name) })
	return len(r.have[kind]) < before
}

// takeOtherCheck takes a check that the user has written for a rule, under a name of their own.
func (r ruleComparison) takeOtherCheck(one rule) bool {
	return one.sign != "" && slices.ContainsFunc(r.haveRules[inventory.Checks], func(check inventory.Object) bool {
		isOfSource := slices.ContainsFunc(r.want[inventory.Checks], func(o inventory.Object) bool { return r.isNamed(check.Name, o.Name) })
		read := slices.DeleteFunc(wordsOf(check.Detail), func(word string) bool { return !r.columns[word] })
		slices.Sort(read)
		return !isOfSource && slices.Equal(slices.Compact(read), slices.Sorted(slices.Values(one.columns))) &&
			strings.Contains(strings.ToLower(check.Detail), strings.ToLower(one.sign)) && r.take(check.Name, inventory.Checks)
	})
}

// newRule names the substitute after its table, because a check of MySQL needs a name that is unique in its schema.
func (r ruleComparison) newRule(kind inventory.Kind, name, suffix, reason string) rule {
	return rule{kind: kind, name: name, reason: reason, substitute: shortName(r.target.Name+"_"+name, suffix)}
}

// withCheck returns a rule that a check on some columns of the target replaces.
func (r ruleComparison) withCheck(one rule, condition, sign string, columns ...string) rule {
	one.ready, one.sign, one.columns = r.alterTable()+"ADD CONSTRAINT "+r.quotes().Quote(one.substitute)+" CHECK ("+condition+")", sign, columns
	return one
}

func (r ruleComparison) quotes() sqltext.Quotes {
	if r.isMySQL {
		return '`'
	}
	return '"'
}

func (r ruleComparison) alterTable() string {
	return "ALTER TABLE " + r.target.Quoted(r.quotes()) + " "
}

// quoted takes a column of the target in lower case.
func (r ruleComparison) quoted(column string) string { return r.quotes().Quote(r.spelled(column)) }
