package job

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/plugins"
)

// Edits are plugins.Edits in their stored form, in which numbers keep all their digits.
type Edits map[string]json.RawMessage

// StoredEdits returns the stored form of edits.
func StoredEdits(edits plugins.Edits) (Edits, error) {
	stored := make(Edits, len(edits))
	for pointer, value := range edits {
		text, err := json.Marshal(value)
		if err != nil {
			return nil, fmt.Errorf("setting %s: %w", pointer, err)
		}
		stored[pointer] = text
	}
	return stored, nil
}

// Apply returns a copy of the settings with the edits made. The new values have no place in a file.
func (e Edits) Apply(settings *jsontree.Node) (*jsontree.Node, error) {
	for _, pointer := range slices.Sorted(maps.Keys(e)) { // an object precedes its members
		value, problems := jsontree.Parse(e[pointer], jsontree.Standard)
		if jsontree.HasFatal(problems) || !strings.HasPrefix(pointer, "/") {
			return nil, fmt.Errorf("change setting %s: it is no JSON pointer with a JSON value", pointer)
		}
		forgetPlaces(value)
		var err error
		if settings, err = replaced(settings, strings.Split(pointer[1:], "/"), value); err != nil {
			return nil, fmt.Errorf("change setting %s: %w", pointer, err)
		}
	}
	return settings, nil
}

func forgetPlaces(n *jsontree.Node) {
	n.Start, n.End = 0, 0
	for _, item := range n.Items {
		forgetPlaces(item)
	}
	for i := range n.Members {
		n.Members[i].KeyStart, n.Members[i].KeyEnd = 0, 0
		forgetPlaces(n.Members[i].Value)
	}
}

var pointerEscapes = strings.NewReplacer("~1", "/", "~0", "~")

// replaced returns a copy of n with value at the path. null removes a member, and missing objects are made.
func replaced(n *jsontree.Node, path []string, value *jsontree.Node) (_ *jsontree.Node, err error) {
	if len(path) == 0 {
		return value, nil
	}
	changed, key := jsontree.Node{Kind: jsontree.Object}, pointerEscapes.Replace(path[0])
	if n != nil && n.Kind != jsontree.Null {
		changed = *n
	}
	switch i, numberErr := strconv.Atoi(key); {
	case changed.Kind == jsontree.Array && numberErr == nil && i >= 0 && i < len(changed.Items):
		changed.Items = slices.Clone(changed.Items)
		changed.Items[i], err = replaced(changed.Items[i], path[1:], value)
		return &changed, err
	case changed.Kind == jsontree.Object && key == "0" && n.Get(key) == nil: // old jobs write a list of one without brackets
		return replaced(n, path[1:], value)
	case changed.Kind != jsontree.Object:
		return nil, fmt.Errorf("%s has no element %s", changed.Kind, key)
	}
	member := jsontree.Member{Key: key}
	if old := changed.Member(key); old != nil {
		member = *old
	}
	member.Value, err = replaced(member.Value, path[1:], value)
	changed.Members = jsontree.WithMember(changed.Members, member)
	return &changed, err
}

// edited returns the settings of a side after all edits.
func (s Side) edited(list ...Edits) (n *jsontree.Node, err error) {
	n, problems := jsontree.Parse(s.Config, jsontree.Standard)
	if jsontree.HasFatal(problems) {
		return nil, fmt.Errorf("the settings of %s are not JSON", s.Plugin)
	}
	for _, edits := range list {
		if n, err = edits.Apply(n); err != nil {
			return nil, err
		}
	}
	return n, nil
}
