package jobfile

import (
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// dirtyShape is setting.dirty in a job file: FlinkX's two keys and weft's own.
type dirtyShape struct {
	job.DirtyTable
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
		d.HadoopConfig = jobsetting.FlattenHadoopConfig(shape.HadoopConfig)
	}
	for _, key := range slices.Sorted(maps.Keys(d.HadoopConfig)) {
		if storePath().MatchString(d.Path) && storeSecretKey().MatchString(key) {
			l.failAt(n, "dirty.hadoopConfig", diag.CodeValue, "dirty.hadoopConfig is stored in clear text, so it cannot hold "+key,
				"put the credentials of this bucket into core-site.xml or into variables")
		}
	}
	if l.Dialect == plugins.DialectDataX && d.Path != "" {
		l.note(diag.Begin(n.At("dirty.path")), diag.CodeApproximated, plugins.Note, settingPath+".dirty.path",
			"dirty rows are written there in FlinkX's form; DataX only logs them", "")
	}
	if strings.Trim(d.Table, ". ") == "" && d.Location != "" {
		l.failAt(n, "dirty.table", diag.CodeValue, "dirty.location has no table", `"table": "ops.dirty_rows"`)
	}
}
