package postgresql

import (
	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// Reader implements sqldb.Connector.
func (d *writerDatabase) Reader(columns sqlconn.Columns, setup plugins.Setup) (plugins.Reader, error) {
	c := d.config.server()
	c.Column = columns
	return NewReader(c, setup)
}

// formOf returns the form in which a column is verified.
func formOf(c columnInfo) readback.Form {
	switch {
	case c.Generated:
		return readback.Computed
	case c.oid == oidBPChar:
		return readback.WithoutSpacePadding
	case c.oid == oidJSONB:
		return readback.JSONContent
	case c.oid == oidUUID:
		return readback.CanonicalUUID
	case encoders[c.oid] == nil: // the server may reformat the text
		return readback.NotNullOnly
	}
	return readback.Exact
}
