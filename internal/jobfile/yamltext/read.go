package yamltext

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// Document is a YAML text with its translation.
type Document struct {
	// JSON is nil if Text has no tree.
	Text, JSON []byte
	// Problems have places in Text. All are fatal.
	Problems []jsontree.Problem

	spans []span // of each byte of JSON
	// characters has the offset of each character of Text, and lines the index of the first one in each line.
	characters, lines []int
	budget            int // bytes and merged keys that may still be added
}

// Limits of Read. Aliases may add maxGrowth bytes.
const (
	maxDepth    = 100
	maxGrowth   = 1 << 20
	maxProblems = 20
)

const useQuotes = "put the value in quotes if it is text"

// Read translates a text. A text with only comments is an empty object.
func Read(text []byte) *Document {
	d := &Document{Text: text, budget: 4*len(text) + maxGrowth}
	d.indexLines()
	if !utf8.Valid(text) {
		d.fail(jsontree.Encoding, bytes.IndexRune(text, utf8.RuneError), "the text is not UTF-8", "save the file as UTF-8 (iconv -f GB18030 -t UTF-8)")
		return d
	}
	var first, second yaml.Node
	decoder := yaml.NewDecoder(bytes.NewReader(versionLine().ReplaceAll(text, []byte("${1}1"))))
	err := decoder.Decode(&first)
	if err == nil {
		err = decoder.Decode(&second)
	}
	switch {
	case err == nil:
		d.refuse(&second, "a second YAML document begins here", "remove it, or give it a file of its own")
	case err != io.EOF:
		d.failToParse(err)
	case len(first.Content) == 0:
		d.put("{}", span{})
	default:
		d.value(first.Content[0], 0)
	}
	if d.budget < 0 {
		d.JSON, d.Problems = nil, nil
		d.refuse(&first, "the YAML is nested too deeply, or its aliases repeat too much", "write the values out; an alias cannot be a part of its own anchor")
	}
	return d
}

var (
	versionLine   = lazyregexp.New(`(?m)^(%YAML 1\.)2`) // the library refuses this number
	parserMessage = lazyregexp.New(`(?s)^(?:yaml: )?(?:line (\d+): )?(.*)`)
	unknownAnchor = lazyregexp.New(`unknown anchor '(.*)' referenced`)
	decimal       = lazyregexp.New(`^-?(0|[1-9][0-9]*)(\.[0-9]+)?$`)
)

func (d *Document) failToParse(err error) {
	if m := unknownAnchor().FindStringSubmatch(err.Error()); m != nil { // the name may be a password
		d.fail(jsontree.Syntax, max(bytes.Index(d.Text, []byte("*"+m[1])), 0), "* begins a YAML alias, but no anchor has this name", useQuotes)
		return
	}
	m := parserMessage().FindStringSubmatch(err.Error())
	line, _ := strconv.Atoi(m[1]) // the first line has no number
	d.fail(jsontree.Syntax, d.offset(line, 1), "the YAML has a mistake in or after this line: "+m[2],
		`use plain spaces, not tabs or no-break spaces; use quotes for "*", for text with ": ", and for "${name}" within [] or {}`)
}

func (d *Document) fail(kind jsontree.ProblemKind, at int, text, hint string) {
	p := jsontree.Problem{Kind: kind, Start: at, End: at + 1, Text: text, Hint: hint, Fatal: true}
	if len(d.Problems) < maxProblems && !slices.Contains(d.Problems, p) {
		d.Problems = append(d.Problems, p)
	}
}

func (d *Document) refuse(n *yaml.Node, text, hint string) {
	d.fail(jsontree.Syntax, d.offset(n.Line, n.Column), text, hint)
}

func (d *Document) put(json string, from span) {
	d.JSON, d.budget = append(d.JSON, json...), d.budget-len(json)
	for range len(json) {
		d.spans = append(d.spans, from)
	}
}

// hasRoom reports whether the limits allow one more node.
func (d *Document) hasRoom(depth int) bool {
	if d.budget--; depth > maxDepth {
		d.budget = -1
	}
	return d.budget >= 0
}

func resolve(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

func (d *Document) value(n *yaml.Node, depth int) {
	if n = resolve(n); !d.hasRoom(depth) {
		return
	}
	at := d.offset(n.Line, n.Column)
	here, isTagged := span{at, at + 1}, n.Style&yaml.TaggedStyle != 0
	if isTagged && (n.Tag != "!!str" || n.Kind != yaml.ScalarNode) || d.has(at, "! ") {
		d.refuse(n, "! begins a YAML tag, and weft takes only !!str", useQuotes)
	}
	switch n.Kind {
	case yaml.SequenceNode:
		d.put("[", here)
		for i, item := range n.Content {
			if i > 0 {
				d.put(",", here)
			}
			d.value(item, depth+1)
		}
		d.put("]", here)
	case yaml.MappingNode:
		d.put("{", here)
		d.members(n, map[string]bool{}, depth)
		d.put("}", here)
	default:
		d.scalar(n)
	}
}

// members writes those of a mapping that are not yet written, and then those that it merges with <<.
func (d *Document) members(n *yaml.Node, written map[string]bool, depth int) {
	var merged []*yaml.Node
	own := map[string]bool{}
	for i := 0; i < len(n.Content) && d.hasRoom(depth); i += 2 {
		key, value := resolve(n.Content[i]), resolve(n.Content[i+1])
		at := d.offset(key.Line, key.Column)
		if own[key.Value] {
			d.fail(jsontree.Duplicate, at, fmt.Sprintf("key %q appears twice in one object", key.Value), "")
		}
		switch {
		case key.Kind != yaml.ScalarNode:
			d.refuse(key, "a key must be text", useQuotes)
		case key.Tag == "!!merge" && value.Kind == yaml.SequenceNode:
			merged = append(merged, value.Content...)
		case key.Tag == "!!merge":
			merged = append(merged, value)
		case !written[key.Value] || own[key.Value]:
			if len(written) > 0 {
				d.put(",", span{at, at})
			}
			written[key.Value] = true
			d.text(key, `"`)
			d.put(":", span{at, at})
			d.value(value, depth+1)
		}
		own[key.Value] = true
	}
	for _, other := range merged {
		if resolve(other).Kind != yaml.MappingNode {
			d.refuse(other, "<< merges only objects", "")
		} else if d.hasRoom(depth) {
			d.members(resolve(other), written, depth+1)
		}
	}
}

func (d *Document) scalar(n *yaml.Node) {
	switch {
	case n.Style != 0:
	case n.Value == "null", n.Tag == "!!bool":
		at := d.start(n)
		d.put(strings.ToLower(n.Value), span{at, at + len(n.Value)})
		return
	case decimal().MatchString(n.Value):
		d.text(n, "")
		return
	case n.Value == "":
		d.refuse(n, "the YAML has no value here", `write null or "", or indent what belongs to the key; a value that begins with # or & needs quotes`)
	case n.Tag == "!!null":
		d.refuse(n, n.Value+" may mean a text or no value", "put it in quotes, or write null")
	}
	d.text(n, `"`)
}
