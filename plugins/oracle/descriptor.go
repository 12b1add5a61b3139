package oracle

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"unicode"
)

// node is (NAME=value) or (NAME=(...)(...)) in a connect descriptor.
type node struct {
	name, value string
	children    []node
}

// maxNesting is the limit of nesting. The HOST of a DESCRIPTION_LIST is at depth 5.
const maxNesting = 10

var errDescriptor = errors.New("the descriptor is not of the form (NAME=value) or (NAME=(...)(...)): count its parentheses")

// parseNode reads the node at the start of a text.
func parseNode(text string, depth int) (n node, rest string, err error) {
	text, opens := strings.CutPrefix(strings.TrimSpace(text), "(")
	name, rest, found := strings.Cut(text, "=")
	if !opens || !found || depth > maxNesting || strings.ContainsAny(name, "()") {
		return n, "", errDescriptor
	}
	n.name = strings.ToUpper(strings.TrimSpace(name))
	for rest = strings.TrimSpace(rest); strings.HasPrefix(rest, "("); {
		var child node
		if child, rest, err = parseNode(rest, depth+1); err != nil {
			return n, "", err
		}
		n.children = append(n.children, child)
	}
	value, rest, closes := strings.Cut(rest, ")")
	if !closes || strings.Contains(value, "(") || value != "" && n.children != nil {
		return n, "", errDescriptor
	}
	n.value = strings.Trim(strings.Join(strings.Fields(value), " "), `"`)
	return n, strings.TrimSpace(rest), nil
}

// String returns the node without white space.
func (n node) String() string {
	parts := []string{"(", n.name, "=", n.value}
	for _, child := range n.children {
		parts = append(parts, child.String())
	}
	return strings.Join(parts, "") + ")"
}

// all returns the nodes with a name, at any depth.
func (n node) all(name string) (found []node) {
	if n.name == name {
		return []node{n}
	}
	for _, child := range n.children {
		found = append(found, child.all(name)...)
	}
	return found
}

// first returns the first node with a name, or an empty one.
func (n node) first(name string) node { return append(n.all(name), node{})[0] }

// resolveAlias returns the descriptor that tnsnames.ora in a folder has for an alias.
func resolveAlias(folder, alias string) (node, error) {
	path := filepath.Join(folder, "tnsnames.ora")
	data, err := os.ReadFile(path)
	if err != nil {
		return node{}, fmt.Errorf("look up the alias: %w", err)
	}
	var lines []string
	for line := range strings.Lines(strings.TrimPrefix(string(data), "\ufeff")) {
		line, _, _ = strings.Cut(line, "#")
		lines = append(lines, strings.TrimSpace(line))
	}
	for text := strings.Join(lines, "\n"); text != ""; {
		names, rest, _ := strings.Cut(text, "=")
		if rest = strings.TrimSpace(rest); !strings.HasPrefix(rest, "(") { // IFILE
			_, text, _ = strings.Cut(rest, "\n")
			continue
		}
		var n node
		if n, text, err = parseNode(rest, 0); err != nil {
			return n, fmt.Errorf("%s, entry %.60q: %w", path, strings.TrimSpace(names), err)
		}
		for name := range strings.FieldsFuncSeq(names, func(r rune) bool { return r == ',' || unicode.IsSpace(r) }) {
			if strings.EqualFold(name, alias) {
				return n, nil
			}
		}
	}
	return node{}, fmt.Errorf("%s has no descriptor for the alias %s", path, alias)
}
