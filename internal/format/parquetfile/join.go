package parquetfile

import (
	"errors"
	"fmt"
	"io"
	"iter"
	"math"
	"reflect"

	"github.com/parquet-go/parquet-go/encoding/thrift"
)

// join is fileformat.TypedFormat.Join. It copies the groups of rows as they are, and moves their places in the footer.
func join(to io.Writer, parts iter.Seq2[*io.SectionReader, error]) error {
	out := &output{file: to}
	if _, err := io.WriteString(out, magic); err != nil {
		return err
	}
	var all *fileMeta
	for part, err := range parts {
		if err != nil {
			return err
		}
		meta, err := appendGroups(out, part)
		switch {
		case err != nil:
			return err
		case all == nil:
			all = meta
		case !reflect.DeepEqual(all.Schema, meta.Schema):
			return errors.New("the files of the run have different columns")
		default:
			all.NumRows += meta.NumRows
			all.RowGroups = append(all.RowGroups, meta.RowGroups...)
		}
	}
	if len(all.RowGroups) > math.MaxInt16 {
		return fmt.Errorf("one file cannot have %d groups of rows", len(all.RowGroups))
	}
	for i := range all.RowGroups {
		all.RowGroups[i].Ordinal = int16(i)
	}
	return writeFooter(out, all)
}

// appendGroups returns the footer of a part, with the places that its groups have now.
func appendGroups(out *output, part *io.SectionReader) (*fileMeta, error) {
	footer, err := (&file{r: part, size: part.Size()}).footer()
	if err != nil {
		return nil, err
	}
	meta := new(fileMeta)
	if err := guard(func() error { return thrift.Unmarshal(new(thrift.CompactProtocol), footer, meta) }); err != nil {
		return nil, damaged(err)
	}
	const head, tail = int64(len(magic)), 8
	shift := out.offset - head
	for i := range meta.RowGroups {
		g := &meta.RowGroups[i]
		g.FileOffset += shift
		for j := range g.Columns {
			c := &g.Columns[j]
			c.FileOffset += shift
			c.MetaData.DataPageOffset += shift
			if c.MetaData.DictionaryPageOffset != 0 {
				c.MetaData.DictionaryPageOffset += shift
			}
		}
	}
	groups := io.NewSectionReader(part, head, part.Size()-head-int64(len(footer))-tail)
	_, err = io.CopyBuffer(out, groups, make([]byte, 1<<20))
	return meta, err
}
