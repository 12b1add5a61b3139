// Package oldkeys lists every key that DataX, Addax, FlinkX and ChunJun read from a job file, and
// what weft does with it. The job loader refuses keys and recognises the tool by this list. A test
// in plugins/all compares it with the plugins.
//
// The list is in the text files of this folder. A section names its place: [file] for paths from
// the top of the file, [reader writer] for the parameters of every plugin, [reader: hdfs ftp] for
// those of some. The cells of a line are separated by two or more spaces:
//
//	keys      paths without the indexes of lists, separated by commas
//	tools     who reads them: D for DataX (2025), A for Addax 6, F for FlinkX 1.8 to 1.11, C for
//	          ChunJun 1.12 to 1.16
//	default   JSON, "required", or "-" for none
//	verdict   implemented, no effect, warned or refused
//	if K=P    optional: the key matters only if the key K beside it, or among the parameters, matches P
//	unless P  optional: values that match P are as harmless as the default
//	reason    why it has no effect, what the tool does with it, or why weft has another default
//	hint      what to do
//
// Patterns match whole values, in any case. A line without a reason leaves the message to the code
// that decodes the key.
package oldkeys

import (
	"embed"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed *.txt
var files embed.FS

// Verdict says what weft does with a key.
type Verdict string

// The verdicts.
const (
	Implemented Verdict = "implemented"
	// NoEffect is for keys that cannot change rows, names or files.
	NoEffect Verdict = "no effect"
	// Warned is NoEffect for keys from which a user expects more.
	Warned Verdict = "warned"
	// Refused fails a job, unless the value is harmless.
	Refused Verdict = "refused"
)

// Scope is a place for keys: the parameters of a reader or writer, or the rest of the file if it is zero.
type Scope struct {
	// Side is "reader" or "writer".
	Side string
	// Plugin is weft's name of the plugin. In the list, "" means all.
	Plugin string
}

// Key is one key of the list.
type Key struct {
	Scope
	// Path has no indexes: "connection.table".
	Path string
	// Tools has a letter for each tool that reads the key.
	Tools string
	// Default is JSON; empty if there is none.
	Default  string
	Required bool
	Verdict  Verdict
	// IfKey and IfValue are the condition under which the key matters.
	IfKey, IfValue string
	// Unless matches harmless values.
	Unless       string
	Reason, Hint string
}

// ReadIn reports whether a tool of the dialect reads the key.
func (k *Key) ReadIn(d plugins.Dialect) bool {
	return d == plugins.DialectDataX && strings.ContainsAny(k.Tools, "DA") ||
		d == plugins.DialectFlinkX && strings.ContainsAny(k.Tools, "FC")
}

// Matters reports whether value makes the tool do something else than it does without the key.
// around are the objects that hold the key of the condition, the nearest first.
func (k *Key) Matters(value *jsontree.Node, around ...*jsontree.Node) bool {
	usual, _ := jsontree.Parse([]byte(k.Default), jsontree.Standard)
	switch {
	case value.Kind == jsontree.Null || value.Text == "" && len(value.Items)+len(value.Members) == 0:
		return false
	case k.Default != "" && sameValue(value, usual), k.Unless != "" && matches(k.Unless, value):
		return false
	case k.IfKey == "":
		return true
	}
	for _, object := range around {
		if n := object.Get(k.IfKey); n != nil {
			return matches(k.IfValue, n)
		}
	}
	return false
}

// sameValue compares as the tools do, for which "False" is false.
func sameValue(value, usual *jsontree.Node) bool {
	if !value.Scalar() || !usual.Scalar() {
		return string(value.JSON()) == string(usual.JSON())
	}
	return value.Text == usual.Text || usual.Kind == jsontree.Bool && strings.EqualFold(value.Text, usual.Text)
}

// matches reports whether the value, or the only element of a list, matches the pattern.
func matches(pattern string, n *jsontree.Node) bool {
	if len(n.Items) == 1 {
		n = n.Items[0]
	}
	return regexp.MustCompile(`(?is)^(?:` + pattern + `)$`).MatchString(n.Text)
}

// All returns the list. The caller must not change it.
func All() []*Key { return list().all }

// Find returns the lines for a path in a scope.
func Find(s Scope, path string) []*Key {
	by := list().by
	if s.Plugin == "" {
		return by[place{s, path}]
	}
	return slices.Concat(by[place{s, path}], by[place{Scope{Side: s.Side}, path}])
}

// ToolsBelow returns the letters of the tools that read keys inside the object at path.
func ToolsBelow(s Scope, path string) string {
	return list().below[place{s, path}] + list().below[place{Scope{Side: s.Side}, path}]
}

type place struct {
	Scope
	path string
}

type index struct {
	all   []*Key
	by    map[place][]*Key
	below map[place]string
}

var list = sync.OnceValue(func() *index {
	x := &index{by: make(map[place][]*Key), below: make(map[place]string)}
	entries, _ := files.ReadDir(".") // embedded files are always there
	for _, entry := range entries {
		text, _ := files.ReadFile(entry.Name())
		keys, err := parse(string(text))
		if err != nil {
			panic(fmt.Sprintf("oldkeys: %s: %v", entry.Name(), err)) // the list is part of the program, and tests read it
		}
		x.all = append(x.all, keys...)
	}
	for _, k := range x.all {
		x.by[place{k.Scope, k.Path}] = append(x.by[place{k.Scope, k.Path}], k)
		for i, c := range k.Path {
			if c == '.' {
				x.below[place{k.Scope, k.Path[:i]}] += k.Tools
			}
		}
	}
	return x
})

func parse(text string) ([]*Key, error) {
	var keys []*Key
	var scopes []Scope
	for line := range strings.Lines(text) {
		switch line = strings.TrimSpace(line); {
		case line == "" || line[0] == '#':
		case line[0] == '[':
			scopes = parseSection(strings.Trim(line, "[]"))
		default:
			k, err := parseLine(line)
			if err != nil {
				return nil, fmt.Errorf("%w: %s", err, line)
			}
			for path := range strings.SplitSeq(k.Path, ",") {
				for _, scope := range scopes {
					one := k
					one.Scope, one.Path = scope, path
					keys = append(keys, &one)
				}
			}
		}
	}
	return keys, nil
}

func parseSection(text string) []Scope {
	if text == "file" {
		return []Scope{{}}
	}
	sides, names, _ := strings.Cut(text, ": ")
	var scopes []Scope
	for side := range strings.FieldsSeq(sides) {
		for name := range strings.SplitSeq(names, " ") {
			scopes = append(scopes, Scope{side, name})
		}
	}
	return scopes
}

func parseLine(line string) (Key, error) {
	var cells []string
	for cell := range strings.SplitSeq(line, "  ") {
		if cell = strings.TrimSpace(cell); cell != "" {
			cells = append(cells, cell)
		}
	}
	if len(cells) < 4 || !slices.Contains([]Verdict{Implemented, NoEffect, Warned, Refused}, Verdict(cells[3])) {
		return Key{}, fmt.Errorf("no verdict in the fourth of %d cells", len(cells))
	}
	k := Key{Path: cells[0], Tools: cells[1], Required: cells[2] == "required", Verdict: Verdict(cells[3])}
	if cells[2] != "-" && !k.Required {
		k.Default = cells[2]
	}
	for _, cell := range cells[4:] {
		word, rest, _ := strings.Cut(cell, " ")
		switch {
		case word == "if":
			k.IfKey, k.IfValue, _ = strings.Cut(rest, "=")
		case word == "unless":
			k.Unless = rest
		case k.Reason == "":
			k.Reason = cell
		default:
			k.Hint = cell
		}
	}
	return k, nil
}
