package serverfacts

import "strings"

// StorageEngine has what weft relies on in a storage engine. The zero value stands for an unknown one, such as FEDERATED or Spider.
type StorageEngine struct {
	// IsLogged says that rows change only by logged statements.
	IsLogged bool
	// IsLocal says that a statement on the table reaches no other table, unlike with MERGE and FEDERATED.
	IsLocal bool
	// discardsRows says that the table stays empty.
	discardsRows bool
	// IsClustered says that a table is stored in the order of its primary key, or of its first unique one without NULLs.
	IsClustered bool
	// AllowsStaging says that the engine has transactions, and that a copy of a table is no second name for the same rows.
	AllowsStaging bool
}

var storageEngines = map[string]StorageEngine{
	"innodb":      {IsLogged: true, IsLocal: true, IsClustered: true, AllowsStaging: true},
	"rocksdb":     {IsLogged: true, IsLocal: true, IsClustered: true, AllowsStaging: true},
	"tokudb":      {IsLogged: true, IsLocal: true, IsClustered: true, AllowsStaging: true},
	"myisam":      {IsLogged: true, IsLocal: true},
	"aria":        {IsLogged: true, IsLocal: true},
	"memory":      {IsLocal: true},
	"csv":         {IsLocal: true},
	"archive":     {IsLocal: true},
	"blackhole":   {IsLocal: true, discardsRows: true},
	"xtradb":      {IsClustered: true, AllowsStaging: true},
	"xengine":     {AllowsStaging: true},
	"ndbcluster":  {AllowsStaging: true},
	"columnstore": {AllowsStaging: true},
}

// EngineNamed ignores the case of the name.
func EngineNamed(name string) StorageEngine { return storageEngines[strings.ToLower(name)] }

// KeepsOwnRows reports whether the rows are in the table itself.
func (e StorageEngine) KeepsOwnRows() bool { return e.IsLocal && !e.discardsRows }

// MergeEngine is the name of the engine of a MERGE table, in lower case.
const MergeEngine = "mrg_myisam"
