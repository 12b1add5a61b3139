package mysql

import (
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// Reader implements sqlwrite.Database.
func (d *target) Reader(columns sqlconn.Columns, setup plugins.Setup) (plugins.Reader, error) {
	c := d.config.server()
	c.ZeroDate, c.Protocol, c.Column = string(zeroError), protocolAuto, columns
	return NewReader(c, setup)
}

// formOf returns the form in which a column is verified.
func formOf(c columnInfo) sqlwrite.Form {
	switch {
	case c.Generated:
		return sqlwrite.Unwritten
	case c.base == "char":
		return sqlwrite.Unpadded
	case c.base == "binary":
		return sqlwrite.Unfilled
	case c.base == "json":
		return sqlwrite.Structure
	case c.base == "uuid":
		return sqlwrite.Folded
	case c.base == "enum" || c.base == "set" || c.base == "inet4" || c.base == "inet6" || roundedFloat().MatchString(c.SourceType):
		return sqlwrite.Present
	}
	return sqlwrite.Exact
}
