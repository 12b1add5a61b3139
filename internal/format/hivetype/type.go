package hivetype

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Nesting is what a type consists of.
type Nesting uint8

// The nestings.
const (
	Primitive Nesting = iota
	Array             // Parts: the element
	Map               // Parts: key and value
	Struct            // Parts: the fields, called Names
)

// Type is a type with all that is in it.
type Type struct {
	Nesting Nesting
	// Value describes the values of a primitive type. Its SourceType is Hive's name of the type.
	Value plugins.Column
	Names []string
	Parts []*Type

	// ID is the number of the field in a table of Iceberg; 0 if it has none.
	ID int
	// IsRequired says that a writer gets no NULL. FixedBytes is the size of all binary values, or 16 for a text that is a UUID.
	IsRequired bool
	FixedBytes int
	// Times is how a table of Paimon stores the values of a time in Parquet.
	Times TimeStorage
}

// TimeStorage is a form of times in Parquet.
type TimeStorage uint8

// The forms. The options of a writer may turn InMicros into INT96.
const (
	InMicros TimeStorage = iota
	InMillis
	InInt96
)

// TypeOf returns the type of a column.
func TypeOf(c plugins.Column) (*Type, error) {
	if c.Nested != "" {
		return ParseType(c.Nested)
	}
	return &Type{Value: c}, nil
}

// Column returns the column that holds the values, without a name.
func (t *Type) Column() plugins.Column {
	switch {
	case t == nil:
		return plugins.Column{}
	case t.Nesting == Primitive:
		return t.Value
	}
	text := t.String()
	return plugins.Column{Kind: plugins.KindJSON, Nullable: true, SourceType: text, Nested: text}
}

// String is the type as Hive spells it.
func (t *Type) String() string {
	var parts []string
	for i, part := range t.Parts {
		text := part.String()
		if t.Nesting == Struct {
			text = t.Names[i] + ":" + text
		}
		parts = append(parts, text)
	}
	inside := "<" + strings.Join(parts, ",") + ">"
	switch t.Nesting {
	case Array:
		return "array" + inside
	case Map:
		return "map" + inside
	case Struct:
		return "struct" + inside
	}
	text := t.Value.SourceType
	if text == "" {
		text, _ = Of(t.Value)
	}
	return strings.ToLower(text)
}

func isNested(lower string) bool {
	name, _, ok := strings.Cut(lower, "<")
	name = strings.TrimSpace(name)
	return ok && (name == "array" || name == "map" || name == "struct")
}

// ParseType reads a type, nested or not.
func ParseType(text string) (*Type, error) {
	p := typeParser{text: text}
	t, err := p.parse(0)
	if err == nil && strings.TrimSpace(p.text) != "" {
		err = fmt.Errorf("%q is too much", p.text)
	}
	if err != nil {
		return nil, fmt.Errorf("type %q: %w", text, err)
	}
	return t, nil
}

// typeParser holds what is left of the text.
type typeParser struct{ text string }

// maxDepth bounds how deep types are nested.
const maxDepth = 50

func (p *typeParser) parse(depth int) (*Type, error) {
	if depth > maxDepth {
		return nil, fmt.Errorf("more than %d types in each other", maxDepth)
	}
	end := typeEnd(p.text)
	name := strings.TrimSpace(p.text[:end])
	if end == len(p.text) || p.text[end] != '<' {
		p.text = p.text[end:]
		c, err := Parse(name)
		c.Nullable = true
		return &Type{Value: c}, err
	}
	t := &Type{}
	switch strings.ToLower(name) {
	case "array":
		t.Nesting = Array
	case "map":
		t.Nesting = Map
	case "struct":
		t.Nesting = Struct
	default:
		return nil, fmt.Errorf("%q holds no other types", name)
	}
	if t.Nesting == Struct && strings.HasPrefix(p.text[end:], "<>") { // ORC has structs without fields
		end++
	}
	for p.text = p.text[end:]; p.text != "" && p.text[0] != '>'; {
		p.text = p.text[1:] // '<' or ','
		if t.Nesting == Struct {
			field, rest, ok := strings.Cut(p.text, ":")
			if field = strings.Trim(strings.TrimSpace(field), "`"); !ok || field == "" {
				return nil, fmt.Errorf("a field without a name: %q", p.text)
			}
			t.Names, p.text = append(t.Names, field), rest
		}
		part, err := p.parse(depth + 1)
		if err != nil {
			return nil, err
		}
		t.Parts = append(t.Parts, part)
	}
	if p.text == "" {
		return nil, fmt.Errorf("a '>' is missing")
	}
	p.text = strings.TrimLeft(p.text[1:], " ")
	if t.Nesting == Array && len(t.Parts) != 1 || t.Nesting == Map && len(t.Parts) != 2 {
		return nil, fmt.Errorf("%s of %d types", name, len(t.Parts))
	}
	return t, nil
}

// typeEnd returns where the name of a type ends: at '<', '>' or a ',' outside parentheses.
func typeEnd(text string) int {
	inside := false
	for i := range len(text) {
		switch c := text[i]; {
		case c == '(' || c == ')':
			inside = c == '('
		case c == '<' || c == '>' || c == ',' && !inside:
			return i
		}
	}
	return len(text)
}
