package sqlmigrate

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// This file runs the steps that give a table the exact form and the names of its source.

// IsExact reports whether the run gives a table of weft's the exact form of its source. p may be nil.
func (p *Plan) IsExact() bool {
	return p != nil && p.Design.IsExact && p.Made != nil && p.Made.Design != nil && p.Made.Design.IsExact
}

// IsPartitioned reports whether weft has given the table partitions. p may be nil.
func (p *Plan) IsPartitioned() bool { return p.IsExact() && p.Design.Partitioning != "" }

// NeedsNoSwap reports whether a copy replaces the rows in a way that keeps all of an exact table. p may be nil.
func (p *Plan) NeedsNoSwap() bool {
	return p.IsPartitioned() && p.Creates || p.IsExact() && p.Rebuilds()
}

// whyExactIsRebuilt returns "" if the table can stay. A copy cannot refill one whose foreign keys the server would check
// at once, as those of a partitioned table.
func (cr creator) whyExactIsRebuilt(ctx context.Context, p *Plan) (string, error) {
	if !cr.Config.Syncs() && cr.System.Rebuilder.KeepsForeignKeys {
		if err := cr.System.CheckStaging(ctx, cr.Conn, cr.Target); plugins.ReasonOf(err) == plugins.ReasonConfig {
			return "no swap of tables can replace its rows", nil
		}
	}
	if !p.ChangesTable() {
		return "", nil
	}
	return cr.Dialect.(sqlddl.Shaper).WhyRebuilt(ctx, cr.Conn.Query, p.Known.Design, p.Design)
}

func (cr creator) adjustments(ctx context.Context, p *Plan, isLoaded bool) ([]sqlddl.Adjustment, error) {
	if !p.IsExact() || cr.Config.SchemaChange == sqlddl.ChangeIgnore && !p.Creates {
		return nil, nil
	}
	old := new(sqlddl.Table)
	if p.Known != nil && p.Known.Design != nil {
		old = p.Known.Design
	}
	return cr.Dialect.(sqlddl.Shaper).Adjust(ctx, cr.Conn.Query, old, p.Design, isLoaded)
}

// planAdjustments lists the statements that precede the rows, for weft plan.
func (cr creator) planAdjustments(ctx context.Context, p *Plan) error {
	if !p.ChangesTable() {
		return nil
	}
	list, err := cr.adjustments(ctx, p, false)
	for _, a := range list {
		p.statements = append(p.statements, a.Statements...)
	}
	return cr.System.WrapError("look up table "+cr.Target.String(), err)
}

// adjustBeforeRows gives the table what its rows need, such as partitions.
func (cr creator) adjustBeforeRows(ctx context.Context, p *Plan) error {
	list, err := cr.adjustments(ctx, p, false)
	for _, a := range list {
		if err := cr.ExecTogether(ctx, a.Statements, nil); err != nil {
			return fmt.Errorf("%s: %w", a.What, err)
		}
	}
	return err
}

// adjustAfterRows gives the table all else. The next run tries again what the server refuses.
func (cr creator) adjustAfterRows(ctx context.Context, p *Plan) error {
	list, err := cr.adjustments(ctx, p, true)
	for _, a := range list {
		err := cr.db.Patiently(ctx, func() error {
			if _, err := cr.freeName(ctx, a.Name); err != nil {
				return err
			}
			return cr.repeatAfterRace(ctx, func() error { return cr.ExecTogether(ctx, a.Statements, nil) })
		})
		if err != nil && !cr.System.IsPermanent(err) {
			return err
		}
		if err != nil {
			cr.Setup.Log.Warn(fmt.Sprintf("table %s does not get %s: %s", cr.Target, a.What, cr.whyRefused(err)), "hint", "each run tries that again")
		}
	}
	return err
}

// repeatAfterRace runs a step once more if another table has just created the same object, such as a shared sequence.
func (cr creator) repeatAfterRace(ctx context.Context, step func() error) error {
	if err := step(); err == nil || ctx.Err() != nil || !cr.System.IsCreateConflict(err) {
		return err
	}
	return step()
}

// madeOfOther returns what weft has made of another table; nil if that is the user's.
func (cr creator) madeOfOther(ctx context.Context, t sqlconn.Table) (*sqlddl.Made, error) {
	other := cr.db.Beside(t).DDLOn(cr.Conn)
	place, err := other.Locate(ctx, t)
	if err != nil {
		return nil, err
	}
	return other.CreatedList().MadeOf(ctx, place.Identity)
}

// vacateStatement returns the statement that frees the name of the target, if weft has made a partition of that name which
// the source has detached; otherwise "". The rows of that partition belong to the run of its parent, which drops it.
func (cr creator) vacateStatement(ctx context.Context, place sqlddl.Place) (string, error) {
	vacator, ok := cr.Dialect.(sqlddl.Vacator)
	if !ok || !place.IsChild || cr.Setup.Definition == nil {
		return "", nil
	}
	root, statement, err := vacator.Vacate(ctx, cr.Conn.Query, cr.Target, cr.Setup.Definition)
	if err != nil || statement == "" {
		return "", cr.System.WrapError("look up table "+cr.Target.String(), err)
	}
	made, err := cr.madeOfOther(ctx, root)
	if err != nil || made == nil || made.Design == nil || !made.Design.IsExact {
		return "", err
	}
	return statement, nil
}

// vacate runs the result of vacateStatement, if the partition is still there.
func (cr creator) vacate(ctx context.Context) error {
	place, err := cr.Locate(ctx, cr.Target)
	if err != nil {
		return err
	}
	statement, err := cr.vacateStatement(ctx, place)
	if statement != "" {
		_, err = cr.Conn.Exec(ctx, statement)
	}
	return err
}
