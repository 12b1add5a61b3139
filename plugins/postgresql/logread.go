package postgresql

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// rangeReader turns the messages of pgoutput into changes (PostgreSQL, "Logical Replication Message Formats").
type rangeReader struct {
	sink      cdc.Sink
	tables    []*loggedTable
	relations map[uint32]*relation
	// starts has the offset at which each table begins, and oldest the first of them.
	starts []cdc.Offset
	oldest cdc.Offset
	// isStream is cdc.Request.IsStream. isEndless says that the log goes beyond the time at which the tables were inspected.
	isStream, isEndless bool

	change    cdc.Change
	commitLSN uint64
	isInside  bool // the transaction follows the oldest start
	// unproven has the starts whose markers the log has not shown yet.
	unproven []logPosition
	// unmet has the positions of an old primary whose messages the log has not shown yet. Their transactions prove too
	// little, because a promoted server gives out the lost ids again within seconds.
	unmet []logPosition
	// open has the transactions that had not ended before the log was read, and invisible those of them that it has.
	open, invisible []string
}

// newRangeReader takes tables that Inspect has seen.
func (l *changeLog) newRangeReader(r cdc.Request, sink cdc.Sink) *rangeReader {
	w := &rangeReader{sink: sink, relations: map[uint32]*relation{}, starts: make([]cdc.Offset, len(r.Tables)), isStream: r.IsStream, isEndless: r.Until == ""}
	for i, t := range r.Tables {
		w.tables = append(w.tables, l.tables[t.Table])
		for _, oid := range l.tables[t.Table].leaves {
			if w.relations[oid] == nil {
				w.relations[oid] = new(relation)
			}
			w.relations[oid].tables = append(w.relations[oid].tables, i)
		}
	}
	return w
}

// isBeforeStart reports whether a table has the current transaction already.
func (w *rangeReader) isBeforeStart(table int) bool {
	return offsetBefore(w.commitLSN) < w.starts[table]
}

// relation is a table or a partition that is read.
type relation struct {
	tables []int
	// layout has the names of its columns, each before a zero byte. identity has those of the replica identity.
	layout   string
	identity []string
	isFull   bool
	// types has the id of the type of each column. isChecked says that a stream has found them in the catalog.
	types     map[string]uint32
	isChecked bool
	// isReordered says that the columns are not in the order of the catalog. So some have had other names, or were added again.
	isReordered bool
}

func (w *rangeReader) handle(m *logMessage) (err error) {
	switch kind := m.byte(); kind {
	case 'B':
		w.commitLSN = m.uint64()
		w.isInside = offsetBefore(w.commitLSN) >= w.oldest
		w.change.Committed, w.change.Transaction = time.UnixMicro(int64(m.uint64())+epochMicros), strconv.FormatUint(uint64(m.uint32()), 10)
		if slices.Contains(w.open, w.change.Transaction) {
			w.invisible = append(w.invisible, w.change.Transaction)
		}
		w.unproven = slices.DeleteFunc(w.unproven, func(p logPosition) bool { return p.isMarker(&w.change) })
		w.meet(w.commitLSN, true)
	case 'M':
		m.byte() // flags
		w.meet(m.uint64(), false)
	case 'C', 'O', 'Y': // commit, origin, type
	case 'R':
		oid := m.uint32()
		if r := w.relations[oid]; r != nil {
			r.describe(m)
			r.isReordered = !w.tables[r.tables[0]].hasColumnOrder(oid, r.layout)
			w.noteDescribed(oid)
		}
	case 'I':
		err = w.addRow(cdc.Insert, m)
	case 'U':
		err = w.addRow(cdc.Update, m)
	case 'D':
		err = w.addRow(cdc.Delete, m)
	case 'T':
		err = w.addTruncate(m)
	default:
		m.isMalformed = true
	}
	if m.isMalformed {
		for table := range w.tables {
			w.sink.Gap(table, "the log has a message that weft does not know")
		}
	}
	return err
}

// meet removes a position of the current transaction from those that are unmet.
func (w *rangeReader) meet(lsn uint64, isAfter bool) {
	w.unmet = slices.DeleteFunc(w.unmet, func(p logPosition) bool { return p.lsn == lsn && p.isAfter == isAfter && p.isMarker(&w.change) })
}

func (r *relation) describe(m *logMessage) {
	m.text() // schema
	m.text() // name
	r.isFull, r.identity = m.byte() == 'f', nil
	r.types, r.isChecked = map[string]uint32{}, false
	var layout strings.Builder
	for range m.uint16() {
		isKey, name := m.byte()&1 != 0, m.text()
		if layout.WriteString(name + "\x00"); isKey {
			r.identity = append(r.identity, name)
		}
		r.types[name] = m.uint32()
		m.uint32() // modifier
	}
	slices.Sort(r.identity)
	r.layout = layout.String()
}

// hasColumnOrder reports whether the names in a layout can mean the columns that a member has now. They must be in the order
// of the catalog. An earlier column may be missing only beside an unknown name, which it may have had.
func (t *loggedTable) hasColumnOrder(oid uint32, layout string) bool {
	at := slices.IndexFunc(t.members, func(m member) bool { return m.OID == oid })
	if at < 0 {
		return true
	}
	m, names := t.members[at], strings.Split(strings.TrimSuffix(layout, "\x00"), "\x00")
	var numbers []int
	for _, name := range names {
		if fact, exists := m.Columns[columnFact+name]; exists {
			numbers = append(numbers, parseColumnDigest(fact.Digest).number)
		}
	}
	if !slices.IsSorted(numbers) {
		return false
	}
	if len(numbers) < len(names) {
		return true
	}
	for _, fact := range m.Columns {
		c := parseColumnDigest(fact.Digest)
		if _, isLogged := slices.BinarySearch(numbers, c.number); !isLogged && c.generated == "" && c.number < numbers[len(numbers)-1] {
			return false
		}
	}
	return true
}

// fits reports whether the relation has the columns that Inspect has found. The log may lack generated ones.
func (r *relation) fits(t *loggedTable) bool {
	if r.isChecked {
		return true
	}
	root, logged := t.members[0], 0
	for name, fact := range root.Columns {
		name = strings.TrimPrefix(name, columnFact)
		id, isLogged := r.types[name]
		if !isLogged && root.Generated[name] != "" {
			continue
		}
		if logged++; strings.Fields(fact.Digest)[1] != strconv.FormatUint(uint64(id), 10) {
			return false
		}
	}
	r.isChecked = logged == len(r.types)
	return r.isChecked
}

func (w *rangeReader) addRow(op cdc.Op, m *logMessage) error {
	r, c := w.relations[m.uint32()], &w.change
	if r == nil || !w.isInside {
		return nil
	}
	c.Op, c.Layout, c.Before, c.After = op, r.layout, c.Before[:0], c.After[:0]
	for len(m.rest) > 0 {
		if m.byte() == 'N' {
			c.After = m.appendImage(c.After, c.Before)
		} else {
			c.Before = m.appendImage(c.Before, nil)
		}
	}
	for _, table := range r.tables {
		if w.isBeforeStart(table) {
			continue
		}
		if op != cdc.Insert && !r.isFull && (r.identity == nil || !slices.Equal(r.identity, w.tables[table].Identity)) {
			w.sink.Gap(table, "the replica identity has changed, or differs between partitions")
		} else if r.isReordered || w.isStream && !r.fits(w.tables[table]) {
			w.sink.Gap(table, "the columns of the source have changed")
		} else if err := w.sink.Add(table, c); err != nil {
			return err
		}
	}
	return nil
}

func (w *rangeReader) addTruncate(m *logMessage) error {
	if !w.isInside {
		return nil
	}
	m.take(5) // the number of relations, and options
	truncated := make([]int, len(w.tables))
	for len(m.rest) > 0 {
		if r := w.relations[m.uint32()]; r != nil {
			for _, table := range r.tables {
				truncated[table]++
			}
		}
	}
	c := cdc.Change{Op: cdc.Truncate, Transaction: w.change.Transaction, Committed: w.change.Committed}
	for table, leaves := range truncated {
		switch {
		case leaves == 0 || w.isBeforeStart(table):
		case leaves == len(w.tables[table].leaves):
			if t := w.tables[table]; !w.isStream { // only a history asks
				t.truncations = append(t.truncations, c.Transaction)
			}
			if err := w.sink.Add(table, &c); err != nil {
				return err
			}
		default:
			w.sink.Gap(table, "a partition was truncated")
		}
	}
	return nil
}

// logMessage is the unread part of a message. Beyond its end all numbers are 0.
type logMessage struct {
	rest        []byte
	isMalformed bool
}

func (m *logMessage) take(n int) (part []byte) {
	if n < 0 || n > len(m.rest) {
		m.rest, m.isMalformed = nil, true
		return make([]byte, 8)
	}
	part, m.rest = m.rest[:n], m.rest[n:]
	return part
}

func (m *logMessage) byte() byte     { return m.take(1)[0] }
func (m *logMessage) uint16() uint16 { return binary.BigEndian.Uint16(m.take(2)) }
func (m *logMessage) uint32() uint32 { return binary.BigEndian.Uint32(m.take(4)) }
func (m *logMessage) uint64() uint64 { return binary.BigEndian.Uint64(m.take(8)) }

func (m *logMessage) text() string {
	text := string(m.take(bytes.IndexByte(m.rest, 0)))
	m.byte()
	return text
}

// The first byte of a value in an image. A text follows its length of 4 bytes.
const (
	nullValue      = 'n'
	textValue      = 't'
	unchangedValue = 'u' // a large value that an update has left as it is
)

// value returns the next value of an image, with its first byte.
func (m *logMessage) value() []byte {
	all := m.rest
	if kind := m.byte(); kind == textValue {
		m.take(int(m.uint32()))
	} else if kind != nullValue && kind != unchangedValue {
		m.isMalformed = true
	}
	if m.isMalformed {
		return []byte{unchangedValue}
	}
	return all[:len(all)-len(m.rest)]
}

// appendImage appends the values of a tuple. It takes unchanged ones from the image before, if that has them.
func (m *logMessage) appendImage(image, before []byte) []byte {
	old := logMessage{rest: before}
	for range m.uint16() {
		value := m.value()
		if len(before) > 0 {
			if previous := old.value(); value[0] == unchangedValue && previous[0] == textValue {
				value = previous
			}
		}
		image = append(image, value...)
	}
	return image
}
