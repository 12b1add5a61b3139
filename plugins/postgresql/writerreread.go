package postgresql

import (
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// Reader implements sqlwrite.Database.
func (d *target) Reader(columns sqlconn.Columns, setup plugins.Setup) (plugins.Reader, error) {
	c := d.config.server()
	c.SpecialValue, c.Column = string(specialError), columns
	return NewReader(c, setup)
}

// formOf returns the form in which a column is verified.
func formOf(c columnInfo) sqlwrite.Form {
	switch {
	case c.Generated:
		return sqlwrite.Unwritten
	case c.oid == oidBPChar:
		return sqlwrite.Unpadded
	case c.oid == oidJSONB:
		return sqlwrite.Structure
	case c.oid == oidUUID:
		return sqlwrite.Folded
	case encoders[c.oid] == nil: // the server may reformat the text
		return sqlwrite.Present
	}
	return sqlwrite.Exact
}
