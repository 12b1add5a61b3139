package jobedit

import (
	"cmp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/naming"
)

// SourceSchema returns the schema that the last rule names plainly. It is empty for that of the connection.
func SourceSchema(t *jobtext.Text) string {
	last := t.Get(jobtext.ContentPath("tables")).Len() - 1
	if schema := t.Text(rulePath(last).To("schema")); !copyjob.IsPattern(schema) && !strings.Contains(schema, "${") {
		return schema
	}
	return ""
}

// SelectSchema replaces the rules by one for all tables of a schema. It refuses to drop masks and filters.
func SelectSchema(t *jobtext.Text, schema string) error {
	rule := jobtext.Pairs{"match", job.MatchAll}
	if schema != "" {
		rule = append(rule, "schema", jobtext.Literal(naming.EscapeRanges(schema)))
	}
	return ReplaceRules(t, rule)
}

// ReplaceRules replaces all rules by one. It refuses to drop masks and filters.
func ReplaceRules(t *jobtext.Text, rule jobtext.Pairs) error {
	if HasTableTransforms(t) {
		return apierror.Refusal("choose tables", "remove their rules first, or start a new job", "the masks and filters of the selected tables would be lost")
	}
	return cmp.Or(t.Set(jobtext.ContentPath("tables"), []any{rule}), setWays(t, nil))
}

// HasTableTransforms reports whether a rule changes columns or filters rows.
func HasTableTransforms(t *jobtext.Text) bool {
	return slices.ContainsFunc(cmp.Or(t.Get(jobtext.ContentPath("tables")), &jsontree.Node{}).Items, func(rule *jsontree.Node) bool {
		return rule.Get("transform") != nil || rule.Get("reader").Get("where") != nil || rule.Get("reader").Get("column") != nil
	})
}
