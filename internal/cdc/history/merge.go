package history

import (
	"encoding/binary"
	"encoding/json"
	"hash/crc32"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spill"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// The passes over a history. Only keys are kept between them, on disk.
const (
	findLinks = iota
	findLastRows
	deliverRows
)

// merge finds the current rows of a history, whose rows come in any order, but in the same one in each pass.
type merge struct {
	columns              []plugins.Column
	op, seq, transaction int // indexes of columns
	pass                 int
	place                uint64 // of the next row

	links     chain
	tables    map[string]bool // that the links name
	start     link
	truncated int64 // the largest _seq of a truncate
	key       rowkey.Key
	changes   int64

	versions spill.Groups
	current  changelog.BitSet
	// order is a checksum of the keys and their _seq in each pass.
	order       [3]uint32
	text, value []byte
}

func newMerge(columns []plugins.Column) (*merge, error) {
	m := &merge{columns: columns, links: chain{}, tables: map[string]bool{}}
	m.op, m.seq, m.transaction = m.index("_op"), m.index("_seq"), m.index("_transaction")
	if min(m.op, m.seq, m.transaction) < 0 || columns[m.op].Kind != plugins.KindString {
		return nil, unmergeable(remedy.Hint("select only tables that %s has written", remedy.Command("copy", "--history=mergeable")), "the source lacks _op, _seq or _transaction")
	}
	return m, nil
}

func (m *merge) index(name string) int {
	return slices.IndexFunc(m.columns, func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) })
}

func (m *merge) close() {
	if m != nil {
		_ = m.versions.Close() // its file has no name
	}
}

// add takes the next rows of the pass, and appends those to out that are delivered.
func (m *merge) add(in, out *plugins.Batch) error {
	changelog.UseForms(out, in)
	for row := range in.Rows {
		op := in.Columns[m.op].Bytes(row)
		m.text = plugins.AppendText(m.text[:0], &in.Columns[m.seq], row, 0)
		seq, err := strconv.ParseInt(string(m.text), 10, 64)
		if err != nil || seq <= 0 {
			return unmergeable("remove the rows that weft has not written", "a row of the history has no _seq")
		}
		if m.pass == findLinks {
			m.note(in, row, string(op), seq)
		} else if string(op) != opNames[linkOp] && seq >= m.start.From {
			if err := m.addVersion(in, row, string(op), seq); err != nil {
				return err
			}
		}
		if m.pass == deliverRows && m.place/64 < uint64(len(m.current)) && m.current.Has(m.place) {
			changelog.AppendRow(out, in, row)
		}
		m.place++
	}
	return nil
}

func (m *merge) note(b *plugins.Batch, row int, op string, seq int64) {
	switch op {
	case opNames[cdc.Truncate]:
		m.truncated = max(m.truncated, seq)
	case opNames[linkOp]:
		var l link
		if json.Unmarshal(plugins.AppendText(nil, &b.Columns[m.transaction], row, 0), &l) == nil && len(l.Key) > 0 { // otherwise the chain lacks it
			m.links[l.From], m.tables[l.Table] = l, true
		}
	}
}

// addVersion notes a row as its _seq, so that versions sort as texts, and then its place unless it is a delete.
func (m *merge) addVersion(b *plugins.Batch, row int, op string, seq int64) error {
	m.text, m.value = m.key.Append(m.text[:0], b, row), binary.BigEndian.AppendUint64(m.value[:0], uint64(seq))
	if op != opNames[cdc.Delete] {
		m.value = binary.AppendUvarint(m.value, m.place)
	}
	m.order[m.pass] = crc32.Update(crc32.Update(m.order[m.pass], crc32.IEEETable, m.text), crc32.IEEETable, m.value)
	if m.pass != findLastRows {
		return nil
	}
	if seq != m.start.From+1 { // that of the copy
		m.changes++
	}
	if seq <= m.truncated {
		return nil
	}
	return m.versions.Add(m.text, m.value)
}

// endPass returns io.EOF after the last one.
func (m *merge) endPass() (err error) {
	switch m.pass {
	case findLinks:
		err = m.findKey()
	case findLastRows:
		err = m.findCurrent()
	default:
		if m.order[findLastRows] != m.order[deliverRows] {
			return unmergeable(wholeHint, "the history has changed while it was read")
		}
		return io.EOF
	}
	m.pass, m.place = m.pass+1, 0
	return err
}

func (m *merge) findKey() (err error) {
	if len(m.tables) > 1 {
		return unmergeable("read the files of one table, as with FOLDER/*/TABLE/", "the source mixes the histories of %q", slices.Sorted(maps.Keys(m.tables)))
	}
	if m.start, err = m.links.follow(); err != nil {
		return err
	}
	for _, name := range m.start.Key {
		i := m.index(name)
		if i < 0 {
			return unmergeable("read all its columns", "the history lacks its key column %q", name)
		}
		m.key = append(m.key, rowkey.KeyColumn{Index: i, Scale: m.columns[i].Scale})
	}
	return nil
}

func (m *merge) findCurrent() error {
	defer m.close()
	if m.changes != m.start.Rows {
		return unmergeable(wholeHint, "the history has %d changes since its copy, but its runs have read %d", m.changes, m.start.Rows)
	}
	m.current = make(changelog.BitSet, m.place/64+1)
	return m.versions.Each(func(_ string, versions []string) error {
		slices.Sort(versions)
		last := versions[len(versions)-1]
		if len(versions) > 1 && versions[0][:8] == versions[1][:8] {
			return unmergeable("look for doubled files, or for a type that changes the key", "two rows of the history have the same key and _seq")
		}
		if place, n := binary.Uvarint([]byte(last[8:])); n > 0 {
			m.current.Add(place)
		}
		return nil
	})
}
