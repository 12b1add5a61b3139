package rowkey

import "github.com/weft-hadoop/weft/plugins"

// Matcher compares one batch of the source with rows of the target. Both have the same columns, in the form in which
// the target stores them.
type Matcher struct {
	Key Key
	// States has one entry for each row of the batch.
	States []plugins.RowState

	keys           []byte // of all rows, one after the other
	offsets        []int
	source, target []uint64 // hashes of rows
	// rows finds a row by its key. It stays empty while the target delivers its rows in the order of the batch.
	rows  map[string]int
	next  int
	probe []byte
}

// Reset begins with a batch of the source, all of whose rows are missing.
func (m *Matcher) Reset(source *plugins.Batch) {
	m.source = plugins.HashRows(m.source, source)
	m.States, m.keys, m.offsets, m.next = m.States[:0], m.keys[:0], append(m.offsets[:0], 0), 0
	clear(m.rows)
	for row := range source.Rows {
		m.keys = m.Key.Append(m.keys, source, row)
		m.States, m.offsets = append(m.States, plugins.RowMissing), append(m.offsets, len(m.keys))
	}
}

// KeyOf returns the key of a row of the source. It is valid until Reset.
func (m *Matcher) KeyOf(row int) []byte { return m.keys[m.offsets[row]:m.offsets[row+1]] }

// Match updates States with rows of the target. It ignores those that are refused, or whose key the batch lacks.
func (m *Matcher) Match(target *plugins.Batch, refused *plugins.Refusals) {
	m.target = plugins.HashRows(m.target, target)
	for i := range target.Rows {
		if refused.Has(i) {
			continue
		}
		if m.next < len(m.States) && m.source[m.next] == m.target[i] { // the hash includes the key
			m.States[m.next] = plugins.RowEqual
			m.next++
			continue
		}
		m.probe = m.Key.Append(m.probe[:0], target, i)
		row, ok := m.find(m.probe)
		if !ok {
			continue
		}
		m.next = row + 1
		m.States[row] = plugins.RowDifferent
		if m.source[row] == m.target[i] {
			m.States[row] = plugins.RowEqual
		}
	}
}

func (m *Matcher) find(key []byte) (row int, ok bool) {
	if m.next < len(m.States) && string(m.KeyOf(m.next)) == string(key) {
		return m.next, true
	}
	if m.rows == nil {
		m.rows = map[string]int{}
	}
	if len(m.rows) == 0 {
		keys := string(m.keys)
		for row := range m.States {
			m.rows[keys[m.offsets[row]:m.offsets[row+1]]] = row
		}
	}
	row, ok = m.rows[string(key)]
	return row, ok
}
