package dataxweb

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
)

// These functions read and change the JSON of a job. Its members keep their order.

func textOf(n *jsontree.Node) string {
	if n == nil || n.Kind == jsontree.Null {
		return ""
	}
	return n.Text
}

// itemsOf returns the elements of a list, or a single value as a list.
func itemsOf(n *jsontree.Node) []*jsontree.Node {
	switch {
	case n == nil || jsontree.IsEmpty(n):
		return nil
	case n.Kind == jsontree.Array:
		return n.Items
	}
	return []*jsontree.Node{n}
}

// sidesOf returns the reader and the writer of each content.
func sidesOf(root *jsontree.Node) (sides []*jsontree.Node) {
	for _, content := range itemsOf(root.At("job.content")) {
		for _, which := range []string{"reader", "writer"} {
			if side := content.Get(which); side.Get("parameter") != nil {
				sides = append(sides, side)
			}
		}
	}
	return sides
}

// set replaces a member, or adds it at the end.
func set(object *jsontree.Node, key string, value any) {
	text, _ := json.Marshal(value) // callers pass only texts, numbers, and structs or maps of them
	n, _ := jsontree.Parse(text, jsontree.Standard)
	if m := object.Member(key); m != nil {
		m.Value = n
		return
	}
	object.Members = append(object.Members, jsontree.Member{Key: key, Value: n})
}

// moveBefore puts the last member of an object before the one with a key.
func moveBefore(object *jsontree.Node, key string) {
	last := len(object.Members) - 1
	if i := slices.IndexFunc(object.Members, func(m jsontree.Member) bool { return m.Key == key }); i >= 0 {
		object.Members = slices.Insert(object.Members[:last], min(i, last), object.Members[last])
	}
}

// objectAt returns a member that is an object. It adds a missing one.
func objectAt(object *jsontree.Node, key string) *jsontree.Node {
	if n := object.Get(key); n == nil || n.Kind != jsontree.Object {
		set(object, key, struct{}{})
	}
	return object.Get(key)
}

func remove(object *jsontree.Node, keys ...string) {
	object.Members = slices.DeleteFunc(object.Members, func(m jsontree.Member) bool { return slices.Contains(keys, m.Key) })
}

func indented(root *jsontree.Node) string {
	var text bytes.Buffer
	_ = json.Indent(&text, root.JSON(), "", "  ") // a tree gives valid JSON
	return text.String() + "\n"
}
