package binlog

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// newRangeReader takes tables that Inspect has seen.
func (l *Log) newRangeReader(tables []cdc.TableRequest, sink cdc.Sink) *rangeReader {
	w := &rangeReader{log: l, sink: sink, tables: tables, isBeforeStart: make([]bool, len(tables)),
		places: map[*loggedTable][]int{}, maps: map[[6]byte]*tableMap{}, known: map[*loggedTable]*tableMap{},
		hasGap: map[*loggedTable]bool{}, prepared: map[string]bool{}, passed: map[*loggedTable]bool{},
		merges: mergeTables{mapped: map[sqlconn.Table]int{}, engines: map[sqlconn.Table]string{}}}
	for i, name := range tables {
		t := l.tables[l.nameOf(cmp.Or(name.Schema, l.database), name.Name)]
		w.places[t] = append(w.places[t], i)
		if t.engine == partEngine {
			w.merges.parts = append(w.merges.parts, t)
		}
	}
	return w
}

// rangeReader turns events into changes.
type rangeReader struct {
	log      *Log
	sink     cdc.Sink
	stream   *eventStream
	payloads payloadReader
	places   map[*loggedTable][]int // in tables
	hasGap   map[*loggedTable]bool
	known    map[*loggedTable]*tableMap // the last one of each table
	prepared map[string]bool            // the XA transactions whose rows the read has passed

	// tables lists the requested tables. isBeforeStart says for each that it has the current transaction already.
	tables        []cdc.TableRequest
	isBeforeStart []bool
	// isStream says that the sink applies the changes at once, to the columns that Inspect has found.
	isStream bool

	statements windowStatements
	merges     mergeTables

	// passed has the tables for which gapInUnfollowed is done.
	passed map[*loggedTable]bool

	// Of the current transaction. A table that does not matter has a nil map.
	change cdc.Change
	maps   map[[6]byte]*tableMap
}

func (w *rangeReader) handle(ctx context.Context, e event) error {
	switch kind := e.kind(); {
	case kind == eventTableMap:
		return w.addTableMap(ctx, e)
	case kind-eventWriteRows < 3:
		return w.addRows(e, eventWriteRows)
	case kind-eventWriteRowsV1 < 3:
		return w.addRows(e, eventWriteRowsV1)
	case kind-eventCompressedWriteV1 < 3:
		return w.addRows(e, eventCompressedWriteV1)
	case kind == eventPartialUpdate:
		w.gapInTransaction("the log has only the changed part of a JSON value (binlog_row_value_options)")
	case kind == eventQuery || kind == eventCompressedQuery:
		return w.addQuery(ctx, e)
	case kind == eventXAPrepare:
		if body := e.body(); body.Uint8() == 0 { // otherwise it commits in one phase
			w.gapInTransaction(xaGap)
		}
	case kind == eventPayload:
		return w.payloads.each(e, func(e event) error { return w.handle(ctx, e) })
	case !slices.Contains(eventsWithoutRows, kind) && !e.isIgnorable():
		w.gapInAll(fmt.Sprintf("the log has an event of type %d, whose changes are unknown", kind))
	}
	return nil
}

const xaGap = "the log has an XA transaction, whose rows are logged before its outcome"

func (e event) beginsTransaction() bool {
	kind := e.kind()
	return kind == eventGTID || kind == eventAnonymousGTID || kind == eventTaggedGTID || kind == eventMariaGTID
}

// begin starts a transaction. One without a plain GTID is named by its offset.
func (w *rangeReader) begin(e event, id gtidRange, hasID bool) {
	clear(w.maps)
	clear(w.merges.mapped)
	c, p := &w.change, e.body().Rest
	c.Committed = time.Unix(int64(e.seconds()), 0)
	if hasID {
		c.Transaction = id.String()
	} else {
		c.Transaction = w.stream.file + ":" + strconv.FormatInt(e.nextOffset()-e.size(), 10)
	}
	if (e.kind() == eventGTID || e.kind() == eventAnonymousGTID) && len(p) >= 49 { // since MySQL 8, with a flag in the highest bit
		c.Committed = time.UnixMicro(int64(littleEndian(p[42:49]) &^ (1 << 55)))
	}
}

// gap also reaches the tables into which the unknown changes may have cascaded.
func (w *rangeReader) gap(t *loggedTable, why string) {
	if t == nil || w.hasGap[t] {
		return
	}
	w.hasGap[t] = true
	for _, place := range w.places[t] {
		w.sink.Gap(place, why)
	}
	for _, c := range t.children {
		w.gap(c.child, cascadeGap(t))
	}
}

func (w *rangeReader) gapInAll(why string) {
	for t, places := range w.places {
		w.hasGap[t] = true
		for _, place := range places {
			w.sink.Gap(place, why)
		}
	}
}

func (w *rangeReader) gapInTransaction(why string) {
	for _, m := range w.maps {
		if m != nil {
			w.gap(m.table, why)
		}
	}
}

func (w *rangeReader) add(t *loggedTable) error {
	for _, place := range w.places[t] {
		if w.isBeforeStart[place] {
			continue
		}
		if err := w.sink.Add(place, &w.change); err != nil {
			return err
		}
	}
	return nil
}

// addTableMap reads:
//
//	| table id, 6 | flags, 2 | length | schema | 0 | length | table | 0 | columns |
func (w *rangeReader) addTableMap(ctx context.Context, e event) error {
	s := e.body()
	id := s.Bytes(8)
	schema := string(s.Bytes(s.Uint8()))
	s.Uint8()
	name := w.log.nameOf(schema, string(s.Bytes(s.Uint8())))
	if s.Uint8(); s.Malformed {
		return errDamagedLog
	}
	t := w.log.tables[name]
	m := w.known[t]
	if t != nil && (m == nil || m.text != string(s.Rest)) {
		m = newTableMap(t, w.followed(t).shape, s.Rest)
		w.known[t] = m
	}
	w.maps[[6]byte(id)] = m
	return w.noteMapped(ctx, name, s.Length())
}

// addRows reads an event of the kind whose first type is given:
//
//	| table id, 6 | flags, 2 | more, in version 2 | columns | those in the image, twice in an update | images |
func (w *rangeReader) addRows(e event, first byte) (err error) {
	const noForeignKeyChecks = 2
	s, c := e.body(), &w.change
	id := s.Bytes(6)
	checksKeys := s.Uint16()&noForeignKeyChecks == 0
	if first == eventWriteRows {
		s.Bytes(s.Uint16() - 2)
	}
	c.Op = []cdc.Op{cdc.Insert, cdc.Update, cdc.Delete}[e.kind()-first]
	columns, isWhole := s.Length(), true
	for range pick.If(c.Op == cdc.Update, 2, 1) {
		present := s.Bytes((columns + 7) / 8)
		for i := 0; i < columns && !s.Malformed; i++ {
			isWhole = isWhole && hasBit(present, i)
		}
	}
	if s.Malformed {
		return errDamagedLog
	}
	m, isMapped := w.maps[[6]byte(id)]
	switch {
	case !isMapped && len(s.Rest) > 0:
		return errDamagedLog
	case m == nil || w.hasGap[m.table]:
		return nil
	case w.followed(m.table).isAltered:
		w.gapInCascades(m.table, c.Op)
		return nil
	case m.problem != "" || !isWhole || columns != len(m.columns):
		w.gap(m.table, cmp.Or(m.problem, "the log has only some columns of a row (binlog_row_image)"))
		return nil
	case first == eventCompressedWriteV1:
		if s.Rest, err = inflate(s.Rest); err != nil {
			return err
		}
	}
	for c.Layout, c.Before, c.After = m.layout, nil, nil; len(s.Rest) > 0 && err == nil; {
		if c.Op != cdc.Insert {
			c.Before = splitImage(&s, m.columns, m.before)
		}
		if c.Op != cdc.Delete {
			c.After = splitImage(&s, m.columns, m.after)
		}
		if s.Malformed {
			return errDamagedLog
		}
		w.followCascades(m, checksKeys)
		err = w.add(m.table)
	}
	return err
}
