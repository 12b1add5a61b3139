package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

// lossyMasks give many values the same result.
var lossyMasks = []string{"mask", "mask_first_n", "mask_last_n", "mask_show_first_n", "mask_show_last_n"}

// plainHash matches the hash of a whole column, which keeps different values apart.
var plainHash = lazyregexp.New("(?i)^\\s*(md5|sha|sha1|sha2|sha256|hmac|mask_hash)\\(\\s*(\\w+|`[^`]+`)\\s*(,[^()]*)?\\)\\s*$")

// checkComputedKey refuses a writer that finds rows by a masked column, and warns of a key that is computed in another way.
func checkComputedKey(spec *job.Spec, writer plugins.Writer, columns []plugins.Column) (found []plugins.Finding, _ error) {
	matcher, ok := plugins.As[plugins.RowMatcher](writer)
	if !ok {
		return nil, nil
	}
	const hint = "use another key, or hide this one with hmac, which keeps different values apart"
	for _, i := range matcher.MatchedColumns() {
		name, isUnique := columns[i].Name, true
		for _, text := range expressionsOf(spec.Transforms, name) {
			e, err := expr.Parse(text)
			if err != nil {
				return nil, err
			}
			if slices.ContainsFunc(lossyMasks, e.Calls) {
				return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: hint,
					Err: fmt.Errorf("the writer finds rows by column %q, which the transform masks: rows with the same mask would replace each other", name)}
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

// expressionsOf returns the expressions that a column of the result has passed through.
func expressionsOf(steps []job.Transform, name string) (texts []string) {
	if len(steps) == 0 {
		return nil
	}
	before, last := steps[:len(steps)-1], steps[len(steps)-1]
	for _, r := range last.Rename {
		if strings.EqualFold(r.To, name) {
			name = r.From
			break
		}
	}
	for _, c := range last.Columns {
		if !strings.EqualFold(c.Name, name) {
			continue
		}
		texts = append(texts, c.Expression)
		if e, err := expr.Parse(c.Expression); err == nil {
			for _, input := range e.Columns() {
				texts = append(texts, expressionsOf(before, input)...)
			}
		}
		return texts
	}
	return expressionsOf(before, name)
}
