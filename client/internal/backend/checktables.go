package backend

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// checkConnections is the check before a run with many tables. It applies the rules, and reaches both sides through
// the smallest table. A fault of that table is left to its run, because it must not stop the others.
func (c *Checks) checkConnections(ctx context.Context, open *job.Spec) {
	list := c.Tables
	if list == nil {
		list = c.CheckRules(ctx, open)
	}
	list = slices.DeleteFunc(slices.Clone(list), func(t job.Table) bool { return t.Refusal != "" })
	if len(list) == 0 {
		return
	}
	smallest := slices.MinFunc(list, func(a, b job.Table) int { return cmp.Compare(uint64(a.Rows()), uint64(b.Rows())) }) // unknown sizes last
	for _, r := range c.ofTable(open, smallest, func(c *Checks, one *job.Spec) { c.checkSides(ctx, one) }) {
		switch {
		case r.Code == errcode.Auth || r.Code == errcode.Unreachable:
			if !c.Failed() {
				c.facts = job.Facts{Side: sideOfSubject(r.Subject)}
			}
			r.Table = ""
			c.Results = append(c.Results, r)
		case r.Severity == plugins.Warn:
			c.Results = append(c.Results, r)
		}
	}
}

// CheckRules returns the tables of a job. If they cannot be listed, it adds a failure.
func (c *Checks) CheckRules(ctx context.Context, open *job.Spec) []job.Table {
	list, err := c.ListTables(ctx, open)
	if err != nil {
		c.AddFailure("tables", err)
		return nil
	}
	c.Add(plugins.OK, "", "tables", "the rules select "+phrase.Plural(len(list), "table"), "")
	return list
}

// CheckTables is CheckPlugins for each table of a list. more adds checks of a table that has passed. The results that
// are OK are kept only if there is one table.
func (c *Checks) CheckTables(ctx context.Context, open *job.Spec, list []job.Table, more func(context.Context, *Checks, *job.Spec)) error {
	found := make([][]CheckResult, len(list))
	err := EachTable(ctx, list, func(ctx context.Context, i int, t job.Table) error {
		results := c.ofTable(open, t, func(c *Checks, one *job.Spec) {
			if c.checkSides(ctx, one); !c.Failed() {
				c.checkPlan(ctx, one)
			}
			if !c.Failed() {
				more(ctx, c, one)
			}
		})
		for _, r := range results {
			if len(list) == 1 || r.Severity != plugins.OK {
				found[i] = append(found[i], r)
			}
		}
		return nil
	})
	passed := 0
	for _, results := range found {
		c.Results = append(c.Results, results...)
		if !(&Checks{Results: results}).Failed() {
			passed++
		}
	}
	if passed > 0 {
		c.Add(plugins.OK, "", "tables", phrase.Share(passed, len(list), "table")+" can be moved", "")
	}
	c.checkLog(ctx, open, list)
	c.checkDirtyTable(ctx, open)
	return err
}

// ofTable returns the results of a check of one table.
func (c *Checks) ofTable(open *job.Spec, t job.Table, check func(*Checks, *job.Spec)) []CheckResult {
	own := &Checks{Session: c.ForTable(t), FindCopy: c.FindCopy}
	if c.RunID != "" {
		own.RunID = job.TableRun(c.RunID, t.Name)
	}
	if one, err := c.Pooled(open).ForTable(t); err != nil {
		own.AddFailure("tables", err)
	} else {
		check(own, one)
	}
	for i := range own.Results {
		own.Results[i].Table = t.Name
	}
	return own.Results
}

// localFilesOfRules is localFiles for a job with many tables. It needs no list: a made-up table stands for all tables of
// a rule. A plugin may refuse that table, and take the real ones.
func (c *Checks) localFilesOfRules(open *job.Spec) (names []string) {
	const name = "table"
	for i, rule := range open.Rules {
		if rule.Skip {
			continue
		}
		source := plugins.Table{Schema: "schema", Name: name}
		if one, err := open.ForTable(open.NewTable(c.Registry, i, cmp.Or(rule.Name, name), []plugins.Table{source})); err == nil {
			found, _ := c.localFiles(one) // see above
			names = append(names, found...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
