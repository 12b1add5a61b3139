package start

import (
	"encoding/json"
	"maps"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/restart"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// hiddenParam stands in job.Spec.Arguments for a value that may be a secret.
const hiddenParam = "..."

// ParamsOf returns the variables with which a job was loaded. isComplete is false if the value of one is hidden.
func ParamsOf(spec *job.Spec) (params map[string]string, isComplete bool) {
	params, isComplete = map[string]string{}, true
	for _, word := range strings.Split(spec.Arguments, " -p ")[1:] {
		name, value, _ := strings.Cut(strings.Trim(word, "'"), "=")
		params[name], isComplete = value, isComplete && value != hiddenParam
	}
	return params, isComplete
}

// HasSameParams reports whether two jobs were loaded with the same variables.
func HasSameParams(a, b *job.Spec) bool {
	left, _ := ParamsOf(a)
	right, _ := ParamsOf(b)
	return maps.Equal(left, right)
}

// HasSameText reports whether a job moves the same rows as a follower, whatever their secrets and the dates of their rounds are.
func HasSameText(follower, other *job.Spec) bool {
	if follower.Dates != nil && !other.Dates.HasTextsOf(follower.Dates) {
		return false
	}
	dated, err := other.WithDates(follower.Dates)
	if err != nil {
		return false
	}
	plain := *dated
	plain.Resolved = true // so that its references are masked too
	return restart.SameSides(follower.Masked(), plain.Masked())
}

// hasSameTransforms reports whether a job changes the rows of all tables as a follower does.
func hasSameTransforms(follower, other *job.Spec) bool {
	textOf := func(spec *job.Spec) string {
		if dated, err := spec.WithDates(follower.Dates); err == nil {
			spec = dated
		}
		masked := spec.Masked()
		all := [][]job.Transform{masked.Transforms}
		for _, rule := range masked.Rules {
			all = append(all, rule.Transforms)
		}
		text, _ := json.Marshal(all) // all parts come from JSON
		return string(text)
	}
	return textOf(follower) == textOf(other)
}
