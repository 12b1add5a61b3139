package oracle

import (
	_ "embed"

	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed sample.json
var sample string

// Plugin returns the plugin for plugins/all.
func Plugin() plugins.Plugin {
	return system.Plugin("reads tables and queries of Oracle, and writes tables", sample)
}

// system is all that package sqldriver has to know of Oracle. Names have the 30 bytes that
// every version takes.
var system = &sqldriver.System{
	URLs: urls, Parameters: parameters, Begin: begin, Unpaged: true, UserIsSchema: true, Fold: folding,
	SQL: sqlread.SQL{Quotes: quotes, Paging: paging, Syntax: lexis, Literal: literal, Text: textSQL},
	Writes: sqlwrite.System{
		Dialect: sqlwrite.Dialect{Quotes: quotes, Paging: paging, Placeholder: placeholder, NameLimit: 30, LockRows: " FOR UPDATE WAIT 10",
			EmptyIsNull: true, WholeKey: true, AnyOrder: true, CreateCheckpoints: createCheckpoints, Drop: "DROP TABLE %s PURGE", Equals: equals},
		Marker: marker{}, Watcher: watcher{}, Trigger: triggerOf,
		Faults: sqlwrite.Faults{Contended: isContended, Clashed: isClashed, Missing: isMissing, Unsure: isUnsure, Row: rowError, Class: fault},
	},
	Open: open, Greet: greet, Columns: describe, Tables: tables, LookUp: lookUp, Form: asFetched, Extend: newReader,
	Sender: newSender, Check: checkRights, ReadOnly: isStandby, Like: like, RefuseStaging: refuseStaging, Lock: "LOCK TABLE %s IN EXCLUSIVE MODE",
}
