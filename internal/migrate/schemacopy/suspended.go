package schemacopy

import (
	"context"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// Adopt lets the suspended triggers and events of MySQL follow their source, because the target's catalogue does not show
// what they would become. It records the triggers as weft's, so that Finish replaces those that the source has changed.
// It returns those that must not be resumed: triggers that the source has dropped, and events that it has disabled.
// It can be repeated. Between two systems it does nothing.
func Adopt(ctx context.Context, o Options, tables []job.Table, suspended []sqldb.Trigger) (outdated []sqldb.Trigger, _ error) {
	s := openSession(o, tables)
	if s == nil {
		return nil, nil
	}
	defer s.close()
	if len(suspended) == 0 || s.system.IDOf == nil {
		return nil, nil
	}
	if err := s.compare(ctx, tables); err != nil {
		return nil, err
	}
	var adopted []record
	for _, t := range suspended {
		switch want := s.source.byID[s.system.IDOf(t.Kind, t.Schema, t.Name)]; {
		case t.Kind == sqldb.KindEvent && want != nil && want.IsDisabled:
			outdated = append(outdated, t)
		case s.scope.tables[sqlconn.Table{Schema: t.Schema, Name: t.Table}] == "", s.source.hides(t.Kind, t.Schema):
		case want == nil:
			outdated = append(outdated, t)
		default:
			r := s.recordOf(want)
			r.IsMade = true
			adopted = append(adopted, r)
		}
	}
	return outdated, s.records.store(ctx, s.writer, adopted)
}
