package mysql

import "strings"

// storageEngine has what weft relies on in a storage engine. The zero value stands for an unknown one, such as FEDERATED or Spider.
type storageEngine struct {
	// isLogged says that rows change only by logged statements.
	isLogged bool
	// isLocal says that a statement on the table reaches no other table, unlike with MERGE and FEDERATED.
	isLocal bool
	// discardsRows says that the table stays empty.
	discardsRows bool
	// isClustered says that a table is stored in the order of its primary key, or of its first unique one without NULLs.
	isClustered bool
	// allowsStaging says that the engine has transactions, and that a copy of a table is no second name for the same rows.
	allowsStaging bool
}

var storageEngines = map[string]storageEngine{
	"innodb":      {isLogged: true, isLocal: true, isClustered: true, allowsStaging: true},
	"rocksdb":     {isLogged: true, isLocal: true, isClustered: true, allowsStaging: true},
	"tokudb":      {isLogged: true, isLocal: true, isClustered: true, allowsStaging: true},
	"myisam":      {isLogged: true, isLocal: true},
	"aria":        {isLogged: true, isLocal: true},
	"memory":      {isLocal: true},
	"csv":         {isLocal: true},
	"archive":     {isLocal: true},
	"blackhole":   {isLocal: true, discardsRows: true},
	"xtradb":      {isClustered: true, allowsStaging: true},
	"xengine":     {allowsStaging: true},
	"ndbcluster":  {allowsStaging: true},
	"columnstore": {allowsStaging: true},
}

// engineNamed ignores the case of the name.
func engineNamed(name string) storageEngine { return storageEngines[strings.ToLower(name)] }

// keepsOwnRows reports whether the rows are in the table itself.
func (e storageEngine) keepsOwnRows() bool { return e.isLocal && !e.discardsRows }

// mergeEngine is the name of the engine of a MERGE table, in lower case.
const mergeEngine = "mrg_myisam"
