package oracle

import (
	_ "embed"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed sample.json
var sample string

// Plugin returns the plugin for plugins/all.
func Plugin() plugins.Plugin {
	p := system.Plugin("reads tables and queries of Oracle, and writes tables", sample)
	p.Presentation = presentation
	p.URLs = urls.URLs(sqlconn.URLForm{Schemes: []string{"oracle", "jdbc:oracle"}, Example: "oracle://user@host/service/schema.table",
		HasSchemas: true, Fold: upper, OpaquePrefix: "jdbc:oracle:"})
	return p
}

// system is all that package sqldriver has to know of Oracle. Names have the 30 bytes that
// every version takes.
var system = &sqldriver.System{
	URLs: urls, Parameters: parameters, Begin: begin, Ping: "SELECT 1 FROM DUAL", Unpaged: true, Fold: folding,
	SQL: sqlread.SQL{Quotes: quotes, Paging: paging, Syntax: syntax, Literal: literal, KeyText: keyText, LengthFunction: lengthFunction},
	Writes: sqldb.System{
		Dialect: sqldb.Dialect{Quotes: quotes, Paging: paging, Placeholder: placeholder, NameLimit: 30, LockClause: " FOR UPDATE WAIT 10",
			ExpressionTextLimit: 2000, EmptyIsNull: true, InsertsOneRow: true, NeedsWholeKey: true, AnyOrder: true, CreateCheckpoints: createCheckpoints, DropFormat: "DROP TABLE %s PURGE", Equals: equals},
		SessionTagger: sessionTagger{}, TableInspector: tableInspector{}, FindTrigger: triggerOf, FindPolicy: findPolicy, Inventory: listObjects, DDL: newDDL,
		Merger: merger, ForeignKeys: targetForeignKeys, Linker: linker, Suspender: suspender, Rebuilder: rebuilder, WithShortWaits: withShortWaits, RedefinesSequences: true,
		ErrorClassifier: sqldb.ErrorClassifier{IsLockConflict: isLockConflict, IsCreateConflict: isCreateConflict, IsTableMissing: isTableMissing, IsCommitUnknown: isCommitUnknown, RowError: rowError, WrapError: wrapError},
	},
	Open: open, DescribeServer: describeServer, QueryColumns: queryColumns, ListTables: listTables, ListSchema: listSchema, TargetNames: targetNames, DescribeTable: describeTable, DefineTable: defineTable, SelectExpression: selectExpression, Extend: newReader,
	NewSender: newSender, CheckPrivileges: checkPrivileges, ReadOnly: isStandby, CreateLike: createLike, RefuseStaging: refuseStaging, LockFormat: "LOCK TABLE %s IN EXCLUSIVE MODE",
	CompleteSwap: completeSwap,
}
