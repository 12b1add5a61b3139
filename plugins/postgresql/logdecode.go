package postgresql

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// logDecoder puts the wanted values of an image into a tuple of COPY, and decodes that with the functions for texts.
type logDecoder struct {
	*decoder
	constants   []sqlread.Constant
	maxRowBytes int
	// names are those of decoder.columns in the table.
	names []string
	// isGenerated has all columns of the table.
	isGenerated map[string]bool
	// fullIdentityHarms is the result of fullIdentityHarmsQuery.
	fullIdentityHarms bool

	// places has the index of each of names in a layout, or addedLater, or notLogged.
	places map[string][]int
	values [][]byte
	tuple  []byte
}

const addedLater, notLogged = -1, -2

// NewDecoder implements cdc.Source.
func (r *Reader) NewDecoder(ctx context.Context, columns []plugins.Column) (_ cdc.Decoder, err error) {
	defer func() { err = r.WrapError("describe the rows of the log", err) }()
	d := &logDecoder{maxRowBytes: r.Setup.MaxRowBytes, isGenerated: map[string]bool{}, places: map[string][]int{}}
	var selected []int
	if selected, d.names, d.constants, err = r.LoggedColumns(columns); err != nil {
		return nil, err
	}
	table, list := r.Job.Endpoints[0].Tables[0], make([]string, len(d.names))
	for i, name := range d.names {
		list[i] = quote(name)
	}
	fields, err := r.describeQuery(ctx, 0, "SELECT "+strings.Join(list, ", ")+" FROM "+table.Quoted(quotes))
	if err != nil {
		return nil, err
	}
	// A query casts other types to text. That differs from their output for xml, and may do so with a cast of the user.
	rows, err := r.sessions[0].query(ctx, "SELECT attname, to_jsonb(a)->>'attgenerated' <> '', scale(0::money::numeric), EXISTS (SELECT FROM pg_cast WHERE "+
		"castsource IN (atttypid, typbasetype) AND casttarget = 'text'::regtype AND (castsource = 'xml'::regtype OR castmethod = 'f' AND castsource >= 16384 AND typname <> 'geometry')), "+
		"("+fmt.Sprintf(fullIdentityHarmsQuery, regclass(table))+") "+
		"FROM pg_attribute a JOIN pg_type t ON t.oid = atttypid WHERE attnum > 0 AND attrelid = "+regclass(table))
	if err != nil {
		return nil, err
	}
	var moneyScale int
	hasCast := map[string]bool{}
	for _, row := range rows {
		var name string
		var isGenerated, isCast bool
		sqlconn.Scan(row, &name, &isGenerated, &moneyScale, &isCast, &d.fullIdentityHarms)
		d.isGenerated[name], hasCast[name] = isGenerated, isCast
	}
	result := make([]resultColumn, len(fields))
	for i, f := range fields {
		c := columns[selected[i]]
		if err := r.MatchColumn(columnOf(f, r.special()), c); err != nil {
			return nil, sqlconn.Fatal("", plugins.ReasonChanged, "run the job again", "column %s: %w", c.Name, err)
		}
		result[i] = resultColumn{name: f.name, column: c, batchIndex: selected[i], special: r.specialOf(c.Name), oid: f.oid, isText: true,
			decode: pick.If(hasCast[f.name], parseNothing, textParser(f.oid, moneyScale))}
	}
	d.decoder = newDecoder(result, 0)
	return d, nil
}

// placesIn finds the columns in a layout. A missing one was added later, unless it may have had another name.
func (d *logDecoder) placesIn(layout string) []int {
	places, ok := d.places[layout]
	if ok {
		return places
	}
	logged := strings.Split(strings.TrimSuffix(layout, "\x00"), "\x00")
	hasOthers := slices.ContainsFunc(logged, func(name string) bool {
		_, isKnown := d.isGenerated[name]
		return !isKnown
	})
	for _, name := range d.names {
		place := slices.Index(logged, name)
		if place < 0 {
			place = pick.If(hasOthers || d.isGenerated[name], notLogged, addedLater)
		}
		places = append(places, place)
	}
	d.places[layout] = places
	return places
}

// Append implements cdc.Decoder.
func (d *logDecoder) Append(b *plugins.Batch, layout string, image []byte) error {
	places, needed := d.placesIn(layout), 0
	for _, place := range places { // a key is usually at the beginning of its row
		needed = max(needed, place+1)
	}
	d.values = d.values[:0]
	for m := (logMessage{rest: image}); len(m.rest) > 0 && len(d.values) < needed; {
		d.values = append(d.values, m.value())
	}
	d.tuple = binary.BigEndian.AppendUint16(d.tuple[:0], uint16(len(d.names)))
	for i, place := range places {
		switch {
		case place == notLogged || place >= len(d.values):
			return fmt.Errorf("%w: column %s is generated, or was renamed", cdc.ErrIncomplete, d.names[i])
		case place == addedLater || d.values[place][0] == nullValue:
			d.tuple = append(d.tuple, 0xff, 0xff, 0xff, 0xff)
		case d.values[place][0] == unchangedValue && d.fullIdentityHarms:
			return fmt.Errorf("%w: column %s has a large value. A full replica identity would log it, "+
				"but can make UPDATE fail, because a publication leaves out columns", cdc.ErrIncomplete, d.names[i])
		case d.values[place][0] == unchangedValue:
			return fmt.Errorf("%w: column %s has a large value, and its table lacks REPLICA IDENTITY FULL", cdc.ErrIncomplete, d.names[i])
		default:
			d.tuple = append(d.tuple, d.values[place][1:]...)
		}
	}
	if len(d.tuple) > d.maxRowBytes { // texts are longer than what a query sends
		return fmt.Errorf("%w: its text is longer than maxRowBytes", cdc.ErrIncomplete)
	}
	switch column, why := d.decodeRow(d.tuple, b.Columns); why {
	case decoded:
		sqlread.EndRow(b, d.constants, len(d.tuple))
		return nil
	case malformed:
		for i := range b.Columns {
			b.Columns[i].Truncate(b.Rows)
		}
		return fmt.Errorf("%w: only a query gives the exact value of column %s", cdc.ErrIncomplete, d.names[column])
	default:
		return d.RefuseValue(b, d.tuple, d.names[column], d.columns[column].column, refusals[why])
	}
}
