package elasticsearch

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

// The server derives some fields from others. A search finds them, but _source does not have their values.

// definition returns the mapping of a path with dots.
func (x *index) definition(path string) gjson.Result {
	node := x.mapping
	for name := range strings.SplitSeq(path, ".") {
		node = node.Get("properties." + gjson.Escape(name))
	}
	return node
}

// multiFieldParent returns name for a multi-field such as name.keyword, and "" for other paths.
func (x *index) multiFieldParent(path string) string {
	parent, name, ok := strings.CutLast(path, ".")
	if !ok || !x.definition(parent).Get("fields."+gjson.Escape(name)).Exists() {
		return ""
	}
	return parent
}

// derivation says how the server derives the values of a field; "" if it does not.
func (x *index) derivation(path string) string {
	f, key := x.definition(path), gjson.Escape(path)
	switch {
	case x.multiFieldParent(path) != "":
		return "is a multi-field of " + x.multiFieldParent(path)
	case f.Get("script").Exists(), x.mapping.Get("runtime." + key + ".script").Exists(), x.mapping.Get("derived." + key).Exists():
		return "is computed by a script"
	case f.Get("type").Str == "constant_keyword":
		return "is a constant of the mapping"
	case isCopiedTo(x.mapping, path):
		return "is filled by copy_to"
	}
	return ""
}

// isCopiedTo says that a field at or below node has path in its copy_to.
func isCopiedTo(node gjson.Result, path string) bool {
	if slices.ContainsFunc(node.Get("copy_to").Array(), func(to gjson.Result) bool { return to.Str == path }) {
		return true
	}
	for _, inner := range node.Get("properties").ForEach {
		if isCopiedTo(inner, path) {
			return true
		}
	}
	return false
}
