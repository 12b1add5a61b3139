package orc

import (
	"fmt"
	"strconv"
	"strings"
)

// Kind is the kind of a type.
type Kind uint8

// The kinds, with their numbers in the file.
const (
	Boolean Kind = iota
	Byte         // tinyint
	Short        // smallint
	Int
	Long // bigint
	Float
	Double
	String
	Binary
	Timestamp // date and time of a wall clock
	List
	Map
	Struct
	Union // not read
	Decimal
	Date
	Varchar
	Char
	TimestampInstant // timestamp with local time zone

	kindEnd
)

var kindNames = [kindEnd]string{"boolean", "tinyint", "smallint", "int", "bigint", "float", "double", "string", "binary",
	"timestamp", "array", "map", "struct", "uniontype", "decimal", "date", "varchar", "char", "timestamp with local time zone"}

// String returns the name that Hive has for the kind.
func (k Kind) String() string {
	if k < kindEnd {
		return kindNames[k]
	}
	return fmt.Sprintf("kind %d", uint8(k))
}

// MaxPrecision is the largest number of digits of a decimal.
const MaxPrecision = 38

// Type is the type of a column. The type of a file is a [Struct] whose fields are the columns.
type Type struct {
	Kind Kind
	// Names are the names of a struct's fields.
	Names []string
	// Children are the types of a struct's fields, of a list's elements, or of a map's keys and values.
	Children []*Type
	// Length is the number of characters of a varchar or char.
	Length int
	// Precision and Scale are those of a decimal. Files of Hive 0.11 and 0.12 do not store them; see
	// ReaderOptions.OldScale.
	Precision, Scale int

	attributes map[string]string
	id         int // number of the column in the file: the types are counted in the order of String
}

// String writes the type as Hive does: struct<id:bigint,tags:array<string>>.
func (t *Type) String() string {
	var b strings.Builder
	t.write(&b)
	return b.String()
}

func (t *Type) write(b *strings.Builder) {
	b.WriteString(t.Kind.String())
	switch t.Kind {
	case Varchar, Char:
		fmt.Fprintf(b, "(%d)", t.Length)
	case Decimal:
		fmt.Fprintf(b, "(%d,%d)", t.Precision, t.Scale)
	case List, Map, Struct, Union:
		b.WriteByte('<')
		for i, child := range t.Children {
			if i > 0 {
				b.WriteByte(',')
			}
			if t.Kind == Struct {
				writeName(b, t.Names[i])
				b.WriteByte(':')
			}
			child.write(b)
		}
		b.WriteByte('>')
	}
}

// writeName puts names with other characters than letters, digits and _ between backticks.
func writeName(b *strings.Builder, name string) {
	if name != "" && strings.IndexFunc(name, func(r rune) bool { return !isNameRune(r) }) < 0 {
		b.WriteString(name)
		return
	}
	b.WriteString("`" + strings.ReplaceAll(name, "`", "``") + "`")
}

func isNameRune(r rune) bool {
	return r == '_' || r == '$' || r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= 0x80
}

// ParseType reads a type as Hive and [Type.String] write it.
func ParseType(text string) (*Type, error) {
	p := typeParser{text: text}
	t, err := p.parse(0)
	if err == nil && strings.TrimSpace(p.text[p.at:]) != "" {
		err = fmt.Errorf("unexpected %q at %d", p.text[p.at:], p.at)
	}
	if err == nil {
		err = t.check()
	}
	if err != nil {
		return nil, fmt.Errorf("parse type %q: %w", text, err)
	}
	t.number(0)
	return t, nil
}

// number gives the type and those below it their numbers, and returns the next one.
func (t *Type) number(id int) int {
	t.id = id
	id++
	for _, child := range t.Children {
		id = child.number(id)
	}
	return id
}

// check finds what no file can have.
func (t *Type) check() error {
	want := map[Kind]int{List: 1, Map: 2}[t.Kind]
	switch {
	case t.Kind >= kindEnd:
		return fmt.Errorf("unknown %s", t.Kind)
	case t.Kind == Union:
		return fmt.Errorf("weft cannot use the type uniontype")
	case t.Kind == Struct && len(t.Names) != len(t.Children):
		return fmt.Errorf("a struct has %d names for %d fields", len(t.Names), len(t.Children))
	case t.Kind != Struct && len(t.Children) != want:
		return fmt.Errorf("%s needs %d types in it and has %d", t.Kind, want, len(t.Children))
	case t.Kind == Decimal && (t.Precision < 1 || t.Precision > MaxPrecision || t.Scale < 0 || t.Scale > t.Precision):
		return fmt.Errorf("decimal(%d,%d): it can have 1 to %d digits, 0 to all of them after the point", t.Precision, t.Scale, MaxPrecision)
	case (t.Kind == Varchar || t.Kind == Char) && t.Length < 1:
		return fmt.Errorf("%s(%d): the length must be at least 1", t.Kind, t.Length)
	}
	for _, child := range t.Children {
		if err := child.check(); err != nil {
			return err
		}
	}
	return nil
}

// maxDepth bounds the nesting of types, because they are walked by recursion.
const maxDepth = 100

type typeParser struct {
	text string
	at   int
}

func (p *typeParser) parse(depth int) (*Type, error) {
	if depth > maxDepth {
		return nil, fmt.Errorf("types are nested more than %d levels deep", maxDepth)
	}
	kind, err := p.kind()
	if err != nil {
		return nil, err
	}
	t := &Type{Kind: kind}
	switch kind {
	case Varchar, Char:
		t.Length, _, err = p.numbers(false)
	case Decimal:
		t.Precision, t.Scale = 10, 0 // Hive's default
		if p.next('(') {
			p.at--
			t.Precision, t.Scale, err = p.numbers(true)
		}
	case List, Map, Struct:
		err = p.children(t, depth)
	}
	return t, err
}

func (p *typeParser) kind() (Kind, error) {
	p.skipSpaces()
	start := p.at
	for p.at < len(p.text) && isNameRune(rune(p.text[p.at])) {
		p.at++
	}
	word := strings.ToLower(p.text[start:p.at])
	switch word {
	case "timestamp":
		const zoned = " with local time zone"
		if rest := p.text[p.at:]; len(rest) >= len(zoned) && strings.EqualFold(rest[:len(zoned)], zoned) {
			p.at += len(zoned)
			return TimestampInstant, nil
		}
		return Timestamp, nil
	case "integer":
		return Int, nil
	case "long":
		return Long, nil
	}
	for k, name := range kindNames {
		if word == name && Kind(k) != Union {
			return Kind(k), nil
		}
	}
	return 0, fmt.Errorf("no type %q at %d", word, start)
}

func (p *typeParser) skipSpaces() {
	for p.at < len(p.text) && p.text[p.at] == ' ' {
		p.at++
	}
}

// next skips a character if it is the next one.
func (p *typeParser) next(c byte) bool {
	p.skipSpaces()
	if p.at < len(p.text) && p.text[p.at] == c {
		p.at++
		return true
	}
	return false
}

// numbers reads (n) or (n,m).
func (p *typeParser) numbers(two bool) (n, m int, err error) {
	start := p.at
	end := strings.IndexByte(p.text[p.at:], ')')
	if !p.next('(') || end < 0 {
		return 0, 0, fmt.Errorf("the length is missing at %d", start)
	}
	first, second, found := strings.Cut(p.text[p.at:start+end], ",")
	p.at = start + end + 1
	if n, err = strconv.Atoi(strings.TrimSpace(first)); err != nil {
		return 0, 0, fmt.Errorf("no number at %d: %q", start, first)
	}
	if found && !two {
		return 0, 0, fmt.Errorf("one number too many at %d", start)
	}
	if found {
		if m, err = strconv.Atoi(strings.TrimSpace(second)); err != nil {
			return 0, 0, fmt.Errorf("no number at %d: %q", start, second)
		}
	}
	return n, m, nil
}

func (p *typeParser) children(t *Type, depth int) error {
	if !p.next('<') {
		return fmt.Errorf("< is missing at %d", p.at)
	}
	if p.next('>') {
		return nil
	}
	for {
		if t.Kind == Struct {
			name, err := p.name()
			if err != nil {
				return err
			}
			t.Names = append(t.Names, name)
		}
		child, err := p.parse(depth + 1)
		if err != nil {
			return err
		}
		t.Children = append(t.Children, child)
		if p.next('>') {
			return nil
		}
		if !p.next(',') {
			return fmt.Errorf(", or > is missing at %d", p.at)
		}
	}
}

// name reads the name of a field and the colon behind it.
func (p *typeParser) name() (string, error) {
	p.skipSpaces()
	start := p.at
	var name strings.Builder
	if p.next('`') {
		for ; p.at < len(p.text); p.at++ {
			if p.text[p.at] == '`' {
				p.at++
				if p.at == len(p.text) || p.text[p.at] != '`' {
					break
				}
			}
			name.WriteByte(p.text[p.at])
		}
	} else {
		for p.at < len(p.text) && p.text[p.at] != ':' {
			name.WriteByte(p.text[p.at])
			p.at++
		}
	}
	if !p.next(':') {
		return "", fmt.Errorf("no name with a colon at %d", start)
	}
	return name.String(), nil
}
