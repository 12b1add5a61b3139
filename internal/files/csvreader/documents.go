package csvreader

import (
	"bytes"
	"context"
	"errors"
	"io"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// An export of MongoDB has no columns: each document has its own fields, and each value its own type. So the setting
// documents passes its objects on as they are, in the columns with which the plugin mongodb reads a collection.

const idKey, documentKey = "_id", "_document"

// findDocuments looks at the first object of the sample.
func (s *sampler) findDocuments(ctx context.Context, c *Config) error {
	if !c.Documents || c.Flatten || c.Explode != "" || !c.everything() || len(s.WithFolderColumns(nil)) > 0 {
		return nil
	}
	o := newObjects(c)
	for i := 0; i < len(s.sample) && len(o.keys) == 0; i++ {
		err := s.withText(ctx, c, s.sample[i], func(text *textfile.Text) (bool, error) {
			err := s.readFirstObject(c, text, o)
			return len(o.keys) == 0, err
		})
		if err != nil {
			return err
		}
	}
	_, hasID := o.places[idKey]
	_, isWrapped := o.places[documentKey] // weft's own export has these columns already
	if s.found.HasDocuments = hasID && !isWrapped; s.found.HasDocuments {
		s.columns = []plugins.Column{{Name: idKey, Kind: plugins.KindJSON, Nullable: true}, {Name: documentKey, Kind: plugins.KindJSON}}
	}
	return nil
}

// readFirstObject gives o its keys. It passes a few lines that are no objects.
func (s *sampler) readFirstObject(c *Config, text *textfile.Text, o *objects) error {
	rows := textfile.NewDecoder(text, textfile.Hive(), text.Start(), textfile.MaxRowBytes(s.setup))
	if err := rows.SkipLines(c.SkipLines); err != nil {
		return err
	}
	for range leastRows {
		row, err := rows.Next()
		switch _, isBroken := errors.AsType[*textfile.LineError](err); {
		case err == io.EOF:
			return nil
		case isBroken:
		case err != nil:
			return err
		case len(bytes.TrimSpace(row.Raw)) > 0 && o.split(row.Raw, true) == nil:
			return nil
		}
	}
	return nil
}

// documentLayout reads each object as its id and its whole text.
type documentLayout struct{ jsonLayout }

// Begin implements textfile.Layout.
func (l *documentLayout) Begin(text *textfile.Text, _ fileformat.Piece) (*textfile.Decoder, error) {
	return textfile.NewDecoder(text, textfile.Hive(), text.Start(), l.maxRowBytes), nil
}

// Append implements textfile.Layout.
func (l *documentLayout) Append(b *plugins.Batch, row textfile.Row) *plugins.RowError {
	s, err := hivetype.Scan(row.Raw)
	if err != nil {
		return broken("%s", hivetype.WhyBroken(err))
	}
	if s.Token()[0] != '{' {
		return broken("the line is not a JSON object")
	}
	for token := s.Token(); !hivetype.IsEnd(token); token = s.Token() {
		if key, value := hivetype.Unquote(token), s.Value(); string(key) == idKey {
			b.Columns[0].AppendBytes(value)
			b.Columns[1].AppendBytes(bytes.TrimSpace(row.Raw))
			return nil
		}
	}
	return broken("the object has no _id, unlike the first one")
}
