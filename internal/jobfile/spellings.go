package jobfile

import (
	"bytes"
	"fmt"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseTwoSpellings refuses a native job that gives one setting different values under two of its names, such as where and
// partitionFilter. Only the last one would count. The parser reports a name that appears twice.
func (l *loader) refuseTwoSpellings(p plugins.Plugin, which string, settings *jsontree.Node, prefix string) {
	if l.Dialect != plugins.DialectNative { // FlinkX and DataX each read their own spelling, so their jobs may have both
		return
	}
	fields, given := configFields(p, which), map[string]*jsontree.Member{}
	for i := range settings.Members {
		m := &settings.Members[i]
		field, isKnown := fields.Find(m.Key)
		if !isKnown || field.Ignored || m.Value.Kind == jsontree.Null || jobsetting.MayRepeat(field.Name) {
			continue
		}
		if old := given[field.Name]; old != nil && old.Key != m.Key && !bytes.Equal(old.Value.JSON(), m.Value.JSON()) {
			l.fail(diag.KeyPlace(m), diag.CodeDuplicate, prefix+m.Key, fmt.Sprintf("%q and %q are one setting, but have different values", old.Key, m.Key), "remove one of them")
		}
		given[field.Name] = m
	}
}
