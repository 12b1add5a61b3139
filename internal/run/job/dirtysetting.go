package job

import "github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"

// DirtyTable says how the dirty rows of a run become part of a Hive table.
type DirtyTable struct {
	Table     string              `json:"table" doc:"The name of the table, as database.table."`
	Location  string              `json:"location" doc:"The folder of the table, such as /data/weft/dirty. Without it there is no such table."`
	Metastore string              `json:"metastore" level:"advanced" doc:"thrift://host:9083, or several with commas. Default: hive.metastore.uris in hive-site.xml. Without a metastore weft prints the statements to run in Hive."`
	Deadline  jsonconfig.Duration `json:"deadline" level:"advanced" doc:"How long weft tries to reach the metastore and the folder."`
}

// Dirty says where dirty rows are exported at the end of a run. The run folder always has them too.
type Dirty struct {
	DirtyTable
	// Path is the folder of FlinkX's four-column files; empty for none.
	Path string `json:"path,omitempty"`
	// HadoopConfig overrides the site's settings for Path.
	HadoopConfig map[string]string `json:"hadoopConfig,omitempty"`
}

// Wanted reports whether dirty rows are exported.
func (d *Dirty) Wanted() bool { return d.Location != "" || d.Path != "" }

// DirtyPlace is the location of the exported dirty rows.
type DirtyPlace struct {
	// Table is the Hive table of the dirty rows, as "database.table".
	Table string `json:"table,omitempty"`
	// Query shows the rows of this run.
	Query string `json:"query,omitempty"`
	// Folder is the partition's folder, and Files that of FlinkX's files.
	Folder string `json:"folder,omitempty"`
	Files  string `json:"files,omitempty"`
	// Statements must be run in Hive by hand if no metastore is configured.
	Statements []string `json:"statements,omitempty"`
}
