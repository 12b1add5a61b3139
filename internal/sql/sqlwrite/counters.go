package sqlwrite

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// opCounters is the operation of a commit plan that lets the counters of an existing table follow its rows.
const opCounters = "counters"

func (m *Mapper) movesCounters() bool { return m.isNativeJob() && m.MayCreate() }

// sourceCounters returns the counters that the plan has found. A copy takes them only if createWith asks for identities.
func (m *Mapper) sourceCounters() (counters []sqlconn.Counter) {
	definition := m.Setup.Definition
	if definition == nil || !m.Config.Syncs() && !m.Config.With(sqlddl.WithIdentity) {
		return nil
	}
	for i, c := range definition.Columns {
		if c.Identity == nil {
			continue
		}
		counter := sqlconn.Counter{Column: m.Setup.Columns[i].Name, Next: c.Identity.Next, Step: c.Identity.Step}
		for _, text := range definition.Omitted {
			if why, ok := strings.CutPrefix(text, "counter of column "+counter.Column+": "); ok {
				counter.Unreadable = why
			}
		}
		counters = append(counters, counter)
	}
	return counters
}

// counterOf returns zero if no counter numbers the column. The target may spell its name in another case.
func counterOf(counters []sqlconn.Counter, column string) (found sqlconn.Counter) {
	for _, c := range counters {
		if c.Column == column || found.Column == "" && strings.EqualFold(c.Column, column) {
			found = c
		}
	}
	return found
}

// counterWork is what the counters of a table need.
type counterWork struct {
	statements []string
	// warnings name the counters that the statements leave behind those of the source.
	warnings []string
}

func (w *counterWork) warn(table sqlconn.Table, column, why string) {
	if why != "" {
		w.warnings = append(w.warnings, fmt.Sprintf("the sequence or auto-increment of %s.%s may be behind that of the source: %s", table, column, why))
	}
}

// planCounters finds the work of opCounters.
func (m *Mapper) planCounters(ctx context.Context, s Catalogue, source []sqlconn.Counter) (work counterWork, _ error) {
	p, err := m.tablePlan()
	if err != nil || !m.movesCounters() || p != nil && p.Creates && !p.isExact() { // an exact table may share a sequence
		return work, err
	}
	cr, isOwn := m.creatorOn(s), p != nil && p.Made != nil
	if mover, ok := cr.dialect.(sqlddl.CounterMover); ok {
		work.statements, err = mover.MoveCounters(ctx, s.Query, m.Target, func(column string) string {
			wanted := counterOf(source, column)
			if !isOwn || !m.Config.With(sqlddl.WithIdentity) { // otherwise the design has warned
				work.warn(m.Target, column, wanted.Unreadable)
			}
			return wanted.Next
		})
		return work, err
	}
	if len(source) == 0 || isOwn { // opComplete sets the counters of weft's own tables
		return work, nil
	}
	have, err := cr.inspect(ctx, m.Target)
	if err != nil {
		return work, err
	}
	design := &sqlddl.Table{Name: m.Target}
	for _, c := range have.Columns {
		wanted := counterOf(source, c.Name)
		if c.Identity == nil || wanted.Column == "" {
			continue
		}
		work.warn(m.Target, c.Name, wanted.Unreadable)
		if !m.System.RedefinesCounters || m.Config.With(sqlddl.WithIdentity) {
			design.Columns = append(design.Columns, sqlddl.Column{Name: c.Name, Identity: &plugins.Identity{Next: wanted.Next, Step: wanted.Step}})
		} else if (sqlconn.Counter{Next: c.Identity.Next, Step: c.Identity.Step}).IsBehind(wanted) {
			work.warn(m.Target, c.Name, "weft must define the identity again to set it. To allow that, add --with key,identity")
		}
	}
	work.statements = cr.dialect.AfterLoad(sqlddl.Counters(design, have), 0)
	return work, nil
}

// counterOps returns opCounters if the table has something for it to do.
func (m *Mapper) counterOps(ctx context.Context) ([]plugins.Op, error) {
	if !m.MayCreate() {
		return nil, nil
	}
	s, err := m.connect(ctx)
	if err != nil {
		return nil, err
	}
	work, err := m.planCounters(ctx, s, m.sourceCounters())
	if err != nil || len(work.statements)+len(work.warnings) == 0 {
		return nil, m.warnOfCounters(err)
	}
	return []plugins.Op{{Do: opCounters, Label: "set the counters of " + m.Target.String() + " above its rows"}}, nil
}

// moveCounters does opCounters.
func (m *Mapper) moveCounters(ctx context.Context, s Catalogue) error {
	return m.moveCountersTo(ctx, s, m.sourceCounters())
}

func (m *Mapper) moveCountersTo(ctx context.Context, s Catalogue, source []sqlconn.Counter) error {
	work, err := m.planCounters(ctx, s, source)
	if err != nil {
		return m.warnOfCounters(err)
	}
	return m.applyCounters(ctx, s, work)
}

func (m *Mapper) applyCounters(ctx context.Context, s Catalogue, work counterWork) error {
	for _, text := range work.warnings {
		m.Setup.Log.Warn(text)
	}
	for _, statement := range work.statements {
		if err := m.warnOfCounters(m.setCounters(ctx, s, statement)); err != nil {
			return err
		}
	}
	return nil
}

// setCounters runs statements that move counters. In MySQL they wait for all readers of the table, and block the later
// ones. So a sync leaves them to its next run if the table is in use. The server keeps its counter above the rows anyway.
func (m *Mapper) setCounters(ctx context.Context, c Conn, statements ...string) error {
	run := func() error { return execEach(ctx, c, statements) }
	if len(statements) == 0 || !m.Config.Syncs() || m.System.Briefly == nil {
		return run()
	}
	err := m.System.Briefly(ctx, c, run)
	if m.System.IsLockConflict(err) {
		m.Setup.Log.Warn("the counter of "+m.Target.String()+" stays behind that of the source, because the table is in use", "hint", "sync again before you insert rows there")
		return nil
	}
	return err
}

// warnOfCounters turns a lasting error into a warning, because an account may write a table and not its sequence.
func (m *Mapper) warnOfCounters(err error) error {
	if err = m.System.WrapError("set the counters of "+m.Target.String(), err); err == nil || plugins.ClassOf(err) == plugins.Transient || errors.Is(err, context.Canceled) {
		return err
	}
	m.Setup.Log.Warn("a sequence or auto-increment may be behind the rows, so that the next number is taken: "+err.Error(), "hint", "let the owner of the table set its sequence")
	return nil
}
