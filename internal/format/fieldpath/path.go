// Package fieldpath has the rules by which readers find the fields of documents and records:
//
//	name             a field at the top
//	address.city     a field of an inner document, unless the top has a field with this very name
//	coordinates.0    an item of an array
//
// A path that leads nowhere is NULL. One that asks an array for a name fails, because it may mean many values.
package fieldpath

import (
	"fmt"
	"strconv"
	"strings"
)

// Path is the name of a column.
type Path struct {
	name  string
	steps []string
}

// Parse accepts every name.
func Parse(name string) Path { return Path{name, strings.Split(name, ".")} }

// IsNested reports whether the name has dots.
func (p Path) IsNested() bool { return len(p.steps) > 1 }

// Below returns the steps of the path after those of a column that contains it, for plugins.Layout.
func (p Path) Below(whole string) []string { return append([]string{whole}, p.steps...) }

// Outer returns the steps before the first one that may be an item.
func (p Path) Outer() []string {
	for i, step := range p.steps {
		if _, ok := Item(step); ok && i > 0 {
			return p.steps[:i]
		}
	}
	return p.steps
}

// Item returns the place in an array that a step names.
func Item(step string) (int, bool) {
	n, err := strconv.Atoi(step)
	return n, err == nil && n >= 0 && strconv.Itoa(n) == step
}

// Tree reads the values of one format.
type Tree[V any] interface {
	// Child returns a field of a document, or an item of an array. Other values have none.
	Child(parent V, step string) (_ V, exists bool)
	IsArray(V) bool
}

// Find returns the value at a path of a document.
func Find[V any](tree Tree[V], document V, p Path) (value V, exists bool, _ error) {
	if value, exists = tree.Child(document, p.name); exists || !p.IsNested() {
		return value, exists, nil
	}
	value = document
	for i, step := range p.steps {
		if _, isItem := Item(step); !isItem && tree.IsArray(value) {
			array := strings.Join(p.steps[:i], ".")
			return value, false, fmt.Errorf("%s is an array; read it with the type json, or name an item, as in %[1]s.0.%s", array, step)
		}
		if value, exists = tree.Child(value, step); !exists {
			break
		}
	}
	return value, exists, nil
}
