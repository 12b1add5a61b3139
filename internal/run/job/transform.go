package job

import (
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/transform"
)

// Transform filters rows and changes columns.
type Transform = transform.Step

// KeyPointer begins the entries of Spec.Secrets for the keys of a transform.
const KeyPointer = "/transform/keys/"

// rewriteKeys is Spec.rewrite for the keys of transforms.
func rewriteKeys(list []Transform, fn func(pointer, text string) (string, error)) (_ []Transform, err error) {
	list = slices.Clone(list)
	for i := range list {
		keys := maps.Clone(list[i].Keys)
		for _, name := range slices.Sorted(maps.Keys(keys)) {
			if keys[name], err = fn(KeyPointer+jsontree.EscapePointer(name), keys[name]); err != nil {
				return nil, err
			}
		}
		list[i].Keys = keys
	}
	return list, nil
}

// HasKeysOf reports whether two specs with resolved secrets have the same keys for HMAC.
func (s *Spec) HasKeysOf(other *Spec) bool {
	return slices.EqualFunc(s.Transforms, other.Transforms, func(a, b Transform) bool { return maps.Equal(a.Keys, b.Keys) })
}

// WithoutPlaces returns a copy of transforms that does not change when they move in the job file.
func WithoutPlaces(list []Transform) []Transform {
	list = slices.Clone(list)
	for i := range list {
		list[i].Places = nil
	}
	return list
}
