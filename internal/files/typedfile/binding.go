package typedfile

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/plugins"
)

// binding says where the fields of a job are in one file.
type binding struct {
	// places has the indexes of the file columns to read. target has the field index of each.
	places, target []int
	// fixed has one value for each field that is not read from the file. The other vectors are empty.
	fixed []plugins.Vector
	// chunk has the rows of one call of TypedFile.Read.
	chunk plugins.Batch
	*conversion
}

// bind finds the fields in a file with the columns given. isStar says that the job wants all columns.
func (s *Source) bind(fields []Field, columns []plugins.Column, path string, isStar bool) (*binding, error) {
	b := &binding{fixed: make([]plugins.Vector, len(fields))}
	var from []plugins.Column
	var to []*Field
	indexed := indexColumns(columns)
	for i := range fields {
		f := &fields[i]
		at := -1
		if f.Constant == nil && f.Part == "" {
			switch at = s.place(f, indexed); {
			case at >= 0:
			case !s.MissingIsNull:
				return nil, missing(f, columns)
			case indexed.isNameless && f.Index < 0:
				return nil, fmt.Errorf("%w: give it an index", missing(f, columns))
			}
		}
		if at < 0 {
			if err := s.fix(&b.fixed[i], f, path); err != nil {
				return nil, err
			}
			continue
		}
		b.places, b.target = append(b.places, at), append(b.target, i)
		from, to = append(from, columns[at]), append(to, f)
	}
	for i := 0; isStar && len(b.places) < len(columns) && i < len(columns); i++ {
		if !slices.Contains(b.places, i) {
			return nil, fmt.Errorf("%w %q, and the first file does not", errOtherColumn, columns[i].Name)
		}
	}
	var err error
	b.conversion, err = s.newConversion(from, to)
	return b, err
}

// fix sets the value of a field that is no column of the file.
func (s *Source) fix(v *plugins.Vector, f *Field, path string) error {
	text := f.Constant
	part := f.Part
	if part == "" && text == nil && s.FoldersFill {
		part = f.In
	}
	if part != "" {
		value, isNull, ok := filesource.Partition(path, part)
		if text = &value; isNull || !ok {
			text = nil
		}
	}
	v.Reset(plugins.KindString)
	if text == nil {
		v.AppendNull()
	} else {
		v.AppendString(*text)
	}
	c, err := plugins.NewConverter(plugins.Column{Name: f.Name, Kind: plugins.KindString, Nullable: true}, f.Column, s.Zone)
	if err != nil {
		return err
	}
	c.RefuseLooseTexts()
	var refused plugins.Refusals
	refused.Reset(1)
	if c.Convert(v, &refused); refused.Len() > 0 {
		return fmt.Errorf("column %q: %s", f.Name, refused.Rows()[0].Cause)
	}
	return nil
}

// add converts the rows of the chunk and adds them to batch.
func (b *binding) add(batch *plugins.Batch, refused *plugins.Refusals) {
	rows := b.chunk.Rows
	if b.apply(&b.chunk, refused); refused.Len() == 0 {
		for i, at := range b.target {
			if batch.Rows == 0 { // the usual case, which copies no value
				b.chunk.Columns[i], batch.Columns[at] = batch.Columns[at], b.chunk.Columns[i]
			} else {
				batch.Columns[at].AppendRange(&b.chunk.Columns[i], 0, rows)
			}
		}
		b.addFixed(batch, rows)
		batch.Adjusted.Append(&b.chunk.Adjusted, batch.Rows)
		batch.Rows += rows
		return
	}
	list := refused.Rows()
	first := batch.Rows
	for row := range rows {
		if len(list) > 0 && list[0].Index == row {
			batch.Refuse(list[0], 0)
			list = list[1:]
			continue
		}
		for i, at := range b.target {
			batch.Columns[at].Append(&b.chunk.Columns[i], row)
		}
		b.addFixed(batch, 1)
		batch.Rows++
	}
	b.chunk.Adjusted.Leave(refused.Rows())
	batch.Adjusted.Append(&b.chunk.Adjusted, first)
}

func (b *binding) addFixed(batch *plugins.Batch, rows int) {
	for i := range b.fixed {
		if b.fixed[i].Len() == 0 {
			continue
		}
		for range rows {
			batch.Columns[i].Append(&b.fixed[i], 0)
		}
	}
}
