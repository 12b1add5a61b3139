package transform

import (
	"slices"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// parser gives the expressions of a stage the values of an input that passes on as text; see Program.FitSource.
type parser struct {
	input     int
	converter *plugins.Converter
	values    plugins.Vector
}

// isParsed reports whether a reader has inferred a type that a parser can get from the text.
func isParsed(c plugins.Column) bool {
	return c.IsInferred && c.Kind != plugins.KindString && c.Kind != plugins.KindBytes && c.Kind != plugins.KindJSON
}

// typedColumns returns the columns as expressions read them.
func typedColumns(columns []plugins.Column) []plugins.Column {
	typed := make([]plugins.Column, len(columns))
	for i, c := range columns {
		typed[i] = c.Typed()
		typed[i].Name = c.Name
	}
	return typed
}

// parse notes that an expression reads an input with Column.ReadAs.
func (s *stage) parse(input int) {
	if !slices.ContainsFunc(s.parsers, func(p parser) bool { return p.input == input }) {
		s.parsers = append(s.parsers, parser{input: input})
	}
}

func (s *stage) prepareParsers(inputs []plugins.Column, zone *time.Location) (err error) {
	for i := 0; i < len(s.parsers) && err == nil; i++ {
		from := inputs[s.parsers[i].input]
		s.parsers[i].converter, err = plugins.NewConverter(plugins.Column{Name: from.Name, Kind: plugins.KindString, Nullable: true}, from.Typed(), zone)
	}
	return err
}

// runParsers replaces the texts in s.in by their values. The vectors of the input stay as they are.
func (s *stage) runParsers() {
	for i := range s.parsers {
		p := &s.parsers[i]
		texts := &s.in[p.input]
		p.values.Reset(plugins.KindString)
		p.values.AppendRange(texts, 0, texts.Len())
		p.converter.Convert(&p.values, &s.refused)
		*texts = p.values
	}
}
