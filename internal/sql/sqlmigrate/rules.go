package sqlmigrate

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
)

// This file adds and drops the checks and the other rules of a table. No rule is worth a failed run.

// rules returns those that the table has after the run.
func (p *Plan) rules() []sqlddl.Rule {
	if p.Made == nil || p.Made.Design == nil {
		return nil
	}
	return p.Made.Design.Rules
}

// dropRuleStatements returns those that drop the rules that a table still has of some.
func (cr creator) dropRuleStatements(have *sqlddl.Table, rules []sqlddl.Rule) (list []string) {
	for _, r := range rules {
		if stored, isThere := have.StoredRule(cr.Dialect.Traits(), r); isThere {
			list = append(list, cr.Dialect.(sqlddl.RuleKeeper).DropRule(have, stored)...)
		}
	}
	return list
}

func (cr creator) dropRules(ctx context.Context, rules []sqlddl.Rule) error {
	if len(rules) == 0 {
		return nil
	}
	have, err := cr.Inspect(ctx, cr.Target)
	if err != nil {
		return err
	}
	return cr.ExecTogether(ctx, cr.dropRuleStatements(have, rules), nil)
}

// liftNotValid drops the checks and foreign keys that rows of the source may violate. They return after the rows. The
// rows that the source has just changed have passed them there.
func (m *Migrator) liftNotValid(ctx context.Context, p *Plan, readsOnlyChanges bool) error {
	rules := slices.DeleteFunc(slices.Clone(p.rules()), func(r sqlddl.Rule) bool { return !r.IsNotValid() })
	var keys []string
	for _, k := range p.Design.ForeignKeys {
		if strings.HasSuffix(k.Deferral, sqlddl.NotValid) {
			keys = append(keys, k.Name)
		}
	}
	if len(rules)+len(keys) == 0 || p.Creates || p.Rebuilds() || readsOnlyChanges && !p.Alters {
		return nil
	}
	cr, err := m.connectCreator(ctx)
	if err != nil {
		return err
	}
	return m.db.Patiently(ctx, func() error {
		if err := cr.dropRules(ctx, rules); err != nil || keys == nil {
			return err
		}
		return m.db.DropOwnForeignKeys(ctx, func(name string, isChild bool, _ []string) bool { return isChild && cr.IsNamedAs(name, keys...) })
	})
}

// addRules adds each missing rule that the server accepts. The next run tries the others again.
func (cr creator) addRules(ctx context.Context, have *sqlddl.Table, rules []sqlddl.Rule) error {
	for _, r := range have.MissingRules(cr.Dialect.Traits(), rules) {
		err := cr.addRule(ctx, have, r)
		if err != nil && !cr.System.IsPermanent(err) {
			return err
		}
		if err != nil {
			cr.Setup.Log.Warn(fmt.Sprintf("%s is not copied: %s", r, cr.whyRefused(err)), "table", cr.Target.String(),
				"hint", "each run tries to add it again")
		}
	}
	return nil
}

func (cr creator) addRule(ctx context.Context, have *sqlddl.Table, r sqlddl.Rule) error {
	add := func() error {
		return cr.db.Patiently(ctx, func() error { return cr.ExecTogether(ctx, cr.Dialect.(sqlddl.RuleKeeper).AddRule(have, r), nil) })
	}
	failure := add()
	if failure == nil || !cr.Dialect.IsNameTaken(failure) {
		return failure
	}
	now, err := cr.Inspect(ctx, cr.Target) // another run may have taken the name for this very rule
	if err != nil {
		return err
	}
	if _, isThere := now.StoredRule(cr.Dialect.Traits(), r); isThere {
		return nil
	}
	if r.Name, err = cr.findFreeName(ctx, r.Name); err != nil {
		return err
	}
	return add()
}

// whyRefused leaves out the server's message about a violation, because that may have values.
func (cr creator) whyRefused(failure error) string {
	if cr.System.IsViolation(failure) {
		return "rows of the target violate it"
	}
	return failure.Error()
}
