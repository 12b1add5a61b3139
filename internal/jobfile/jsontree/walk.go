package jsontree

import (
	"strconv"
	"strings"
)

// Visitor is called for values below a node.
type Visitor func(n *Node, pointer, key string)

// Visit walks the values of one kind in a tree. pointer is the RFC 6901 pointer, key the
// name of the nearest member above.
func Visit(n *Node, kind Kind, pointer, key string, fn Visitor) {
	switch n.Kind {
	case kind:
		fn(n, pointer, key)
	case Array:
		for i, item := range n.Items {
			Visit(item, kind, pointer+"/"+strconv.Itoa(i), key, fn)
		}
	case Object:
		for _, m := range n.Members {
			Visit(m.Value, kind, pointer+"/"+EscapePointer(m.Key), m.Key, fn)
		}
	}
}

// EscapePointer escapes a key for an RFC 6901 pointer.
func EscapePointer(key string) string { return pointerEscaper.Replace(key) }

var pointerEscaper = strings.NewReplacer("~", "~0", "/", "~1")
