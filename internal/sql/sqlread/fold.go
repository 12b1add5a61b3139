package sqlread

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
)

// Folding converts a name in a job to the server's case: orders becomes ORDERS in Oracle.
type Folding func(name string) string

// Config returns a copy of the settings in which every name is folded.
func (fold Folding) Config(c Config, s SQL) Config {
	c.Servers, c.Column = fold.Servers(c.Servers), fold.Columns(c.Column, s)
	c.SplitPk, c.IncreColumn = fold(c.SplitPk), jobsetting.Text(fold(string(c.IncreColumn)))
	return c
}

// Servers returns a copy in which schemas and tables are folded.
func (fold Folding) Servers(s sqlconn.Servers) sqlconn.Servers {
	s.Table, s.Connection = fold.all(s.Table), slices.Clone(s.Connection)
	for i, connection := range s.Connection {
		s.Connection[i].Schema, s.Connection[i].Table = fold(connection.Schema), fold.all(connection.Table)
	}
	return s
}

// Columns returns a copy in which names are folded. Expressions are left to the server.
func (fold Folding) Columns(c sqlconn.Columns, s SQL) sqlconn.Columns {
	c = slices.Clone(c.Entries(s.Syntax))
	for i, spec := range c {
		if name := fold(spec.Name); spec.Value == nil && !s.IsExpression(name) {
			c[i].Name = name
		}
	}
	return c
}

func (fold Folding) all(names jobsetting.Strings) jobsetting.Strings {
	list := slices.Clone(names)
	for i := range list {
		list[i] = fold(list[i])
	}
	return list
}
