package fieldpath

import (
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// SearchTime limits how long a reader looks for the fields of a job.
const SearchTime = 10 * time.Second

// Typo is a field that a job lists, and the similar one that the source has in its place.
type Typo struct{ Listed, Found string }

// Refusal returns the error of the job. source names the topic, the collection or the table.
func (t Typo) Refusal(source string) error {
	hint := remedy.Hint("correct the name in the reader's column. If %s is right, list %s too; %s leaves it out again", t.Listed, t.Found, remedy.Drop.To(t.Found))
	return fault.Fatal(plugins.ReasonSchema, hint, "the field %q would be NULL: weft does not find it in %s, but finds %q", t.Listed, source, t.Found)
}

// Missing returns the listed fields that none of the JSON objects has.
func Missing(listed []string, sample []gjson.Result) []string {
	return slices.DeleteFunc(slices.Clone(listed), func(name string) bool {
		path := Parse(name)
		return slices.ContainsFunc(sample, func(object gjson.Result) bool {
			_, exists, _ := Find(JSON{}, object, path) // a path that fails does not exist
			return exists
		})
	})
}

// FindTypos returns the listed fields that none of the JSON objects has, if one has a similar field that is not listed.
func FindTypos(listed []string, sample []gjson.Result) (typos []Typo) {
	for _, name := range Missing(listed, sample) {
		path := Parse(name)
		for _, object := range sample {
			if found := path.correctedIn(object); found != "" && !slices.Contains(listed, found) {
				typos = append(typos, Typo{name, found})
				break
			}
		}
	}
	return typos
}

// correctedIn replaces each step that an object does not have by a similar one. It returns "" if the path still leads nowhere.
func (p Path) correctedIn(value gjson.Result) string {
	steps := slices.Clone(p.steps)
	for i, step := range p.steps {
		child, exists := JSON{}.Child(value, step)
		for key, member := range value.ForEach {
			if !exists && key.Type == gjson.String && spelling.IsSameWord(step, key.Str) {
				steps[i], child, exists = key.Str, member, true
			}
		}
		if !exists {
			return ""
		}
		value = child
	}
	return strings.Join(steps, ".")
}
