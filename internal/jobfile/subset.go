package jobfile

import (
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
)

// checkSubset refuses a subset that would have no effect. n is job.setting, and content is that of the job.
func (l *loader) checkSubset(n, content *jsontree.Node) {
	switch subset := l.spec.Setting.Subset; {
	case subset == nil:
	case content.Get("tables") == nil:
		l.failAt(n, "subset", diag.CodeUnsupported, `a subset needs a job with "tables"`, `add "tables": [{"match": "*"}]`)
	case subset.Table == "":
		l.failAt(n, "subset", diag.CodeValue, `the subset has no "table"`, "name the table with the start rows")
	case subset.Rows < 0:
		l.failAt(n, "subset.rows", diag.CodeValue, "the number of start rows is negative", "leave it out to start at all rows")
	}
}
