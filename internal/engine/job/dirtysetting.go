package job

import (
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/engine/job/jsontree"
	"github.com/weft-hadoop/weft/internal/support/hadoopconfig"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// DirtyTable says how the dirty rows of a run become part of a Hive table.
type DirtyTable struct {
	Table     string   `json:"table" doc:"The name of the table, as database.table."`
	Location  string   `json:"location" doc:"The folder of the table, such as /data/weft/dirty. Without it there is no such table."`
	Metastore string   `json:"metastore" level:"advanced" doc:"thrift://host:9083, or several with commas. Default: hive.metastore.uris in hive-site.xml. Without a metastore weft prints the statements to run in Hive."`
	Deadline  Duration `json:"deadline" level:"advanced" doc:"How long weft tries to reach the metastore and the folder."`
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

// dirtyShape is setting.dirty in a job file: FlinkX's two keys and weft's own.
type dirtyShape struct {
	DirtyTable
	Path         string         `json:"path" level:"old" doc:"A folder that gets the dirty rows in FlinkX's files of four columns."`
	HadoopConfig map[string]any `json:"hadoopConfig" level:"old" doc:"Hadoop settings for path that override the site's."`
}

var (
	storePath      = lazyregexp.New(`(?i)^(s3[an]?|oss|obs|cosn):`)
	storeSecretKey = lazyregexp.New(`(?i)^fs\..*(secret|token|password|encryption[.-]key)`)
)

// dirty fills in the spec's Dirty.
func (l *loader) dirty(n *jsontree.Node, shape *dirtyShape) {
	d := &l.spec.Setting.Dirty
	d.DirtyTable, d.Path = shape.DirtyTable, shape.Path
	if len(shape.HadoopConfig) > 0 {
		d.HadoopConfig = hadoopconfig.Flatten(shape.HadoopConfig)
	}
	for _, key := range slices.Sorted(maps.Keys(d.HadoopConfig)) {
		if storePath().MatchString(d.Path) && storeSecretKey().MatchString(key) {
			l.failAt(n, "dirty.hadoopConfig", CodeValue, "dirty.hadoopConfig is stored in clear text, so it cannot hold "+key,
				"put the credentials of this bucket into core-site.xml or into variables")
		}
	}
	if l.Dialect == plugins.DialectDataX && d.Path != "" {
		l.note(begin(n.At("dirty.path")), CodeApproximated, plugins.Note, settingPath+".dirty.path",
			"dirty rows are written there in FlinkX's form; DataX only logs them", "")
	}
	if strings.Trim(d.Table, ". ") == "" && d.Location != "" {
		l.failAt(n, "dirty.table", CodeValue, "dirty.location has no table", `"table": "ops.dirty_rows"`)
	}
}

// DirtyPlace is the location of the exported dirty rows.
type DirtyPlace struct {
	// Table is "database.table"; empty without one.
	Table string `json:"table,omitempty"`
	// Query shows the rows of this run.
	Query string `json:"query,omitempty"`
	// Folder is the partition's folder, and Files that of FlinkX's files.
	Folder string `json:"folder,omitempty"`
	Files  string `json:"files,omitempty"`
	// Statements must be run in Hive by hand if no metastore is configured.
	Statements []string `json:"statements,omitempty"`
}
