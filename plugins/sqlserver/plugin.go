package sqlserver

import (
	_ "embed"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed sample.json
var sample string

// Plugin returns the plugin for plugins/all.
func Plugin() plugins.Plugin {
	shared := newSystem(ReadOptions{}).Plugin("reads tables and queries of SQL Server, and writes tables", sample)
	p := shared
	p.Presentation = presentation
	p.URLs = urls.URLs(sqlconn.URLForm{Schemes: []string{"sqlserver", "jdbc:sqlserver"}, Example: "sqlserver://user@host/database/schema.table", HasSchemas: true})
	p.NewReaderConfig = func() plugins.Config {
		return &Config{Config: *shared.NewReaderConfig().(*sqldriver.Config)}
	}
	p.NewReader = func(config plugins.Config, setup plugins.Setup) (plugins.Reader, error) {
		c, ok := config.(*Config)
		if !ok {
			return nil, fmt.Errorf("make sqlserver reader: a config of type %T", config)
		}
		return newSystem(c.withDefaults(setup.Dialect)).Plugin("", "").NewReader(&c.Config, setup)
	}
	p.NewWriterConfig = func() plugins.Config {
		c := shared.NewWriterConfig().(*sqldriver.WriterConfig)
		c.BatchSize = batchRows
		return c
	}
	return p
}

// batchRows is the default number of rows of a statement. At 5,000 locks in one statement the
// server tries to lock the whole table, which would stop the other slots.
const batchRows = 4096

// newSystem returns what package sqldriver has to know of SQL Server.
func newSystem(o ReadOptions) *sqldriver.System {
	s := &sqldriver.System{
		URLs: urls, Parameters: parameters, SQL: dialect, Writes: writes,
		Begin: beginTransaction, BeginSnapshot: beginSnapshot, EndSnapshot: "IF @@TRANCOUNT > 0 ROLLBACK TRANSACTION", Stamp: stampOf,
		Open: o.open, OpenKey: fmt.Sprintf("%+v", o), DescribeServer: describeServer, QueryColumns: describeResult, ListTables: listTables, ListSchema: listSchema, TargetNames: targetNames, DescribeTable: describeTable, DefineTable: defineTable, SelectExpression: selectExpression,
		NewSender: newSender, ReadOnly: isReadOnly, CheckPrivileges: checkPermissions,
		Respell: timeAsText, Reinterpret: explainSeventhDigit,
		Extend: func(r *sqldriver.Reader) sqldriver.ExtendedReader { return &reader{Reader: r, options: o} },
	}
	if o.WithNoLock {
		s.BeginSnapshot, s.Stamp = "", nil
	}
	return s
}
