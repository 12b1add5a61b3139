package mongodb

import (
	"errors"
	"unicode/utf8"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// oldDecoder finds and converts values as the reader of an old tool does.
type oldDecoder struct {
	javaText
	sources []oldSource
	parsers []*plugins.Converter // from a text to each column
	text    plugins.Vector
	refused plugins.Refusals
}

func newOldDecoder(config *ReaderConfig, setup plugins.Setup) (*oldDecoder, error) {
	d := &oldDecoder{javaText: javaText{config.tool(), setup.Zone}, sources: config.oldSources()}
	if len(d.sources) != len(setup.Columns) {
		return nil, fault.Fatal(plugins.ReasonChanged, remedy.Hint("%s", remedy.NewRun), "the job has %d columns, but the plan has %d", len(d.sources), len(setup.Columns))
	}
	for _, c := range setup.Columns {
		parser, err := plugins.NewConverter(plugins.Column{Name: c.Name, Kind: plugins.KindString}, c, setup.Zone)
		if err != nil {
			return nil, err
		}
		d.parsers = append(d.parsers, parser)
	}
	return d, nil
}

func (d *oldDecoder) appendField(v *plugins.Vector, c *plugins.Column, i int, document bson.Raw) error {
	s := &d.sources[i]
	value := s.find(document)
	switch isNull := value.IsZero() || value.Type == bson.TypeNull; {
	case isNull && s.Value != nil:
		return d.appendText(v, i, *s.Value)
	case isNull:
		v.AppendNull()
		return nil
	case c.Kind == plugins.KindDecimal && value.Type == bson.TypeDecimal128: // with the zeros at its end
		return d.appendText(v, i, withoutExponent(value.Decimal128().String()))
	case c.Kind != plugins.KindString && c.Rules != plugins.FlinkXField && value.Type != bson.TypeString:
		return appendValue(v, c, value)
	}
	text, err := d.ofField(s, value)
	if err != nil {
		return err
	}
	return d.appendText(v, i, text)
}

func (s *oldSource) find(document bson.Raw) (value bson.RawValue) {
	if len(s.path) > 1 {
		if value = document.Lookup(s.Name); !value.IsZero() {
			return value
		}
	}
	for _, name := range s.path {
		if document == nil {
			return bson.RawValue{}
		}
		value = document.Lookup(name)
		document, _ = value.DocumentOK()
	}
	return value
}

func (d *oldDecoder) appendText(v *plugins.Vector, i int, text string) error {
	switch {
	case !utf8.ValidString(text):
		return errors.New("the text is no UTF-8")
	case v.Kind == plugins.KindString:
		v.AppendString(text)
	case text == "":
		v.AppendNull()
	default:
		d.text.Reset(plugins.KindString)
		d.text.AppendString(text)
		d.refused.Reset(1)
		if d.parsers[i].Convert(&d.text, &d.refused); d.refused.Len() > 0 {
			return errors.New(d.refused.Rows()[0].Cause)
		}
		v.Append(&d.text, 0)
	}
	return nil
}
