package binlog

import (
	"cmp"
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// redefinitions says where the log has last replaced or removed a table, a view or a trigger. The catalog describes a
// table as it was at a statement only if none of those follows.
type redefinitions struct {
	// last has the end of such a statement by the name of the table. A name without a table stands for all tables of a
	// database, and the empty one for all databases.
	last map[sqlconn.Table]logPosition
	// end is up to where the log has been read.
	end logPosition
}

// isBefore compares two positions in one log. The number in the name of a file may get further digits.
func (p logPosition) isBefore(other logPosition) bool {
	return cmp.Or(cmp.Compare(len(p.file), len(other.file)), strings.Compare(p.file, other.file), cmp.Compare(p.offset, other.offset)) < 0
}

// follow reports whether a table was redefined after a position.
func (r *redefinitions) follow(name sqlconn.Table, at logPosition) bool {
	return at.isBefore(r.last[name]) || at.isBefore(r.last[sqlconn.Table{Schema: name.Schema}]) || at.isBefore(r.last[sqlconn.Table{}])
}

// readUpToNow reads the statements from a position on. Later calls continue where it has ended.
func (r *redefinitions) readUpToNow(ctx context.Context, l *Log, from logPosition) error {
	if r.last == nil {
		r.last = map[sqlconn.Table]logPosition{}
		r.end = logPosition{file: from.file, offset: max(from.offset, firstOffset)}
	}
	now, err := l.status(ctx)
	if err != nil || !r.end.isBefore(now.logPosition) {
		return err
	}
	stream, err := l.dump(ctx, r.end)
	if err != nil {
		return wire.WrapError(readLog, err)
	}
	defer stream.Close()
	for at := r.end; at.isBefore(now.logPosition); {
		at.file = stream.file
		e, err := stream.next(ctx)
		if err != nil {
			return wire.WrapError(readLog, err)
		}
		at.offset = e.nextOffset()
		if e.kind() == eventQuery || e.kind() == eventCompressedQuery {
			if err := r.addQuery(ctx, l, e, at); err != nil {
				return err
			}
		}
	}
	r.end = now.logPosition
	return nil
}

func (r *redefinitions) addQuery(ctx context.Context, l *Log, e event, at logPosition) error {
	q, err := l.readQuery(ctx, e)
	if err != nil {
		return err
	}
	if q.isUnreadable {
		r.last[sqlconn.Table{}] = at
	}
	for _, s := range []sqltext.Tokens{q.statement, q.generated} {
		s, _ = withoutSettings(s)
		for _, name := range redefined(s, q.origin.database) {
			r.last[l.nameOf(name.Schema, name.Name)] = at
		}
	}
	return nil
}

// redefined returns the names for redefinitions.last.
func redefined(s sqltext.Tokens, database string) (names []sqlconn.Table) {
	if !s.Begins("CREATE", "ALTER", "DROP", "RENAME") {
		return nil
	}
	at := s.Index(objectKinds...)
	if at < 0 {
		return []sqlconn.Table{{}}
	}
	head, rest := s[:at+1], s[at+1:]
	switch {
	case head.Begins("CREATE") && !head.Has("REPLACE"):
		return nil
	case head.Has("DATABASE", "SCHEMA"):
		_, name := rest.ReadTable("")
		return []sqlconn.Table{{Schema: name}}
	case head.Has("TRIGGER"):
		schema, _ := rest.ReadTable(database)
		names = []sqlconn.Table{{Schema: schema}}
		if rest.Has("ON") { // a trigger belongs to the database of its table
			rest = rest[rest.Index("ON")+1:]
			schema, _ = rest.ReadTable(database)
			names = append(names, sqlconn.Table{Schema: schema})
		}
		return names
	case !head.Has("TABLE", "TABLES", "VIEW"):
		return nil
	case head.Begins("DROP", "RENAME"):
		return listedNames(rest, database)
	}
	schema, name := rest.ReadTable(database)
	if head.Begins("ALTER") && head.Has("TABLE") && !rest.Has("RENAME", "ENGINE") {
		return nil
	}
	return []sqlconn.Table{{Schema: schema, Name: name}}
}
