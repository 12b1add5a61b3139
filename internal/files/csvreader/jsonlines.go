package csvreader

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// objects cuts lines of JSON into the values of their keys.
type objects struct {
	keys   []string
	places map[string]int
	// folded finds the keys of listed columns in any case. It is nil if the job reads all keys.
	folded map[string]int
	// sampled collects the other keys. It is nil outside of the sample.
	sampled *sampledKeys
	// values are those of the last line, as JSON; nil for a missing key.
	values [][]byte
	// filled has the places of those that are there.
	filled []int
	// flattens reads the keys of nested objects. path has those that lead to the current value.
	flattens bool
	path     []byte
	// exploded is the setting explode.
	exploded string
}

// newObjects returns the objects of the listed columns, or else of the inferred ones.
func newObjects(c *Config) *objects {
	o := &objects{places: map[string]int{}, flattens: c.Flatten, exploded: c.Explode}
	if c.everything() {
		for _, key := range c.found.Fields {
			o.addKey(key)
		}
		return o
	}
	o.folded = map[string]int{}
	for _, column := range c.Column {
		if _, ok := o.places[column.Name]; !ok && column.Value == nil && column.Part() == "" {
			o.folded[fold(column.Name)] = o.addKey(column.Name)
		}
	}
	return o
}

func (o *objects) addKey(key string) int {
	o.places[key] = len(o.keys)
	o.keys, o.values = append(o.keys, key), append(o.values, nil)
	return len(o.keys) - 1
}

func broken(format string, args ...any) *plugins.RowError {
	return &plugins.RowError{Code: plugins.RowFormat, Cause: fmt.Sprintf(format, args...)}
}

// split sets values. If the job reads all keys, a new one refuses the line, unless mayGrow.
func (o *objects) split(line []byte, mayGrow bool) *plugins.RowError {
	s, err := hivetype.Scan(line)
	if err != nil {
		return broken("%s", hivetype.WhyBroken(err))
	}
	if s.Token()[0] != '{' {
		return broken("the line is not a JSON object")
	}
	for _, place := range o.filled {
		o.values[place] = nil
	}
	o.filled, o.path = o.filled[:0], o.path[:0]
	return o.readKeys(&s, mayGrow)
}

// readKeys reads an object after its first bracket.
func (o *objects) readKeys(s *hivetype.Scanner, mayGrow bool) *plugins.RowError {
	outer := len(o.path)
	for token := s.Token(); !hivetype.IsEnd(token); token = s.Token() {
		key := hivetype.Unquote(token)
		if o.flattens || o.exploded != "" {
			o.path = append(o.path[:outer], key...)
			key = o.path
			if inner := *s; inner.Token()[0] == '{' && (o.flattens || o.leadsToElements(key)) {
				*s, o.path = inner, append(o.path, keyStep...)
				if e := o.readKeys(s, mayGrow); e != nil {
					return e
				}
				continue
			}
		}
		value := s.Value()
		place, ok := o.places[string(key)]
		switch {
		case ok:
		case o.folded != nil:
			name := flatName(string(key))
			if place, ok = o.folded[fold(name)]; !ok {
				o.sampled.addUnread([]byte(name))
				continue
			}
		case mayGrow && len(o.keys) <= maxColumns:
			place = o.addKey(string(key))
		case value[0] == 'n':
			continue // nothing is lost
		case o.flattens:
			return broken("the key %.60q is not among those of the first rows: set inferRows to 0", dotted(string(key)))
		default:
			return broken("the key %.60q is not among those of the first rows: set inferRows to 0, or list the keys to read in column", dotted(string(key)))
		}
		if o.values[place] != nil {
			return broken("the key %.60q is there twice", dotted(string(key)))
		}
		o.values[place], o.filled = value, append(o.filled, place)
	}
	return nil
}

// textOf returns a value as a field of a text file; nil for NULL. ok is false for a string with half a character.
func textOf(value []byte, s *textfile.Spelling) (text []byte, origin infer.Origin, ok bool) {
	switch {
	case value == nil || value[0] == 'n':
		return nil, infer.Untyped, true
	case value[0] == '{' || value[0] == '[':
		return value, infer.Nested, true
	case value[0] != '"':
		return respelled(value, s), infer.Literal, true
	}
	text = hivetype.Unquote(value)
	if len(text) == len(value)-len(`""`) {
		return text, infer.Text, true
	}
	replacement := []byte("\ufffd")
	n := bytes.Count(text, replacement)
	return text, infer.Text, n == 0 || n <= bytes.Count(value, replacement)+bytes.Count(bytes.ToLower(value), []byte(`\ufffd`))
}

// respelled gives a number of JSON or Excel the job's decimal separator, which is meant for the texts of the file.
func respelled(number []byte, s *textfile.Spelling) []byte {
	if s.DecimalSeparator != "," {
		return number
	}
	return bytes.Replace(number, []byte("."), []byte(","), 1)
}

// jsonLayout reads JSON Lines. The keys take the place of a header.
type jsonLayout struct {
	*layout
	objects *objects
	texts   [][]byte
	// ofFolders has the values of the keys that a row lacks; see folderValues.
	ofFolders [][]byte
}

// folderValues returns for each key the value of the file's partition folder of that name, as JSON; nil if there is none.
func (o *objects) folderValues(path string) ([][]byte, error) {
	values := make([][]byte, len(o.keys))
	for i, key := range o.keys {
		value, isNull, ok := filesource.Partition(path, key)
		if !ok || isNull || strings.Contains(key, "/") { // such a key would select the name of the file
			continue
		}
		if !utf8.ValidString(value) {
			return nil, filesource.Fatal(plugins.ReasonSchema, "read "+path, "rename the folder", fmt.Errorf("the value of %s in its path is not UTF-8", key))
		}
		values[i], _ = json.Marshal(value) // strings always marshal
	}
	return values, nil
}

// Traits implements textfile.Layout. JSON has no line ends inside values, so files can be cut anywhere.
// A list can only be read from its start, and so can exploded lines.
func (l *jsonLayout) Traits() fileformat.Traits {
	t := textfile.Hive().Traits()
	t.Splittable = !l.config.found.HasLists && l.config.Explode == ""
	return t
}

// Begin implements textfile.Layout.
func (l *jsonLayout) Begin(text *textfile.Text, p fileformat.Piece) (*textfile.Decoder, error) {
	if text.Start() <= int64(len("\ufeff")) { // a later piece does not begin with the titles
		if err := l.skipCheck(text.Name).textHead(text, textfile.Hive()); err != nil {
			return nil, err
		}
	}
	l.objects = newObjects(l.config)
	l.texts = make([][]byte, len(l.objects.keys))
	var err error
	if l.ofFolders, err = l.objects.folderValues(p.Path); err != nil {
		return nil, err
	}
	f := &file{charset: text.Charset, path: p.Path, header: l.objects.keys, width: len(l.texts)}
	if l.config.everything() {
		f.header = nil // the keys are in the order of the columns
	}
	return textfile.NewDecoder(text, textfile.Hive(), text.Start(), l.maxRowBytes), l.bind(f)
}

// IsBlank implements textfile.Layout.
func (l *jsonLayout) IsBlank(row textfile.Row) bool { return len(bytes.TrimSpace(row.Raw)) == 0 }

// Plain implements textfile.Layout.
func (l *jsonLayout) Plain() *textfile.PlainLayout { return nil }

// Append implements textfile.Layout.
func (l *jsonLayout) Append(b *plugins.Batch, row textfile.Row) *plugins.RowError {
	if e := l.objects.split(row.Raw, false); e != nil {
		return e
	}
	for i := range l.fields {
		f := &l.fields[i]
		if f.index >= 0 {
			value := l.objects.values[f.index]
			if value == nil {
				value = l.ofFolders[f.index]
			}
			text, origin, ok := textOf(value, &l.config.Spelling)
			if f.Kind == plugins.KindJSON && text != nil || origin == infer.Literal && !f.trim { // a number keeps its point in a text
				text = value
			} else if !ok {
				return &plugins.RowError{Column: f.Name, Code: plugins.RowEncoding, Cause: `the string has a \u escape that is half a character`}
			} else if f.trim && f.ReadAs == nil && text != nil && len(trim(text)) == 0 && !l.config.IsNull(text) {
				return &plugins.RowError{Column: f.Name, Code: plugins.RowConversion, Cause: `the string is empty: if that means NULL, add "" to nullValues`}
			}
			l.texts[f.index] = text
			if origin == infer.Text {
				if e := f.refuseAmbiguous(l.texts); e != nil {
					return e
				}
			}
		}
		if e := f.append(&b.Columns[i], l.texts); e != nil {
			return e
		}
	}
	return nil
}
