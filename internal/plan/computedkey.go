package plan

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

// plainHash matches the hash of a whole column, which keeps different values apart.
var plainHash = lazyregexp.New("(?i)^\\s*(md5|sha|sha1|sha2|sha256|hmac|mask_hash|mask_unique)\\(\\s*(\\w+|`[^`]+`)\\s*(,[^()]*)?\\)\\s*$")

// checkComputedKey refuses a writer that finds rows by a masked column, and warns of a key that is computed in another way.
func checkComputedKey(spec *job.Spec, writer *abilities.Writer, columns []plugins.Column) (found []plugins.Finding, _ error) {
	matcher := writer.RowMatcher
	if matcher == nil {
		return nil, nil
	}
	steps := transform.Steps(spec.Transforms)
	for _, i := range matcher.MatchedColumns() {
		name, isUnique := columns[i].Name, true
		if steps.HasRepeatingMask(name) {
			return nil, (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig,
				Err: fmt.Errorf("the writer finds rows by column %q, which the transform masks: rows with the same mask would replace each other", name)}).
				WithAdvice(transform.UniqueMaskHint)
		}
		for _, text := range steps.ExpressionsOf(name) {
			e, err := expr.Parse(text)
			if err != nil {
				return nil, err
			}
			_, isBare := e.Column()
			isUnique = isUnique && (isBare || plainHash().MatchString(text))
		}
		if !isUnique {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonSchema, Key: "transform",
				Text: fmt.Sprintf("the writer finds rows by column %q, which the transform computes: rows with the same result replace each other", name)})
		}
	}
	return found, nil
}
