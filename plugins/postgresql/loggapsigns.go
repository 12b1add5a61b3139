package postgresql

import (
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// gapSigns find the place in the log of a gap that only the catalog shows.
type gapSigns struct {
	// added are the new columns that have given old rows a value.
	added, dropped []string
	// rewrites are the transactions that have last altered the rewritten members.
	rewrites []uint32
	// strangers are the members that were attached, or have taken the name of the table. The log also has their
	// changes from before, which are not those of the table.
	strangers []uint32
	described map[string][]uint32 // as in loggedTable
}

// noteDescribed follows each description of a relation. The server sends one before its first change, and again after
// an ALTER TABLE.
func (w *rangeReader) noteDescribed(oid uint32) {
	if w.isStream { // only a history asks
		return
	}
	transaction := pick.If(w.isInside, w.change.Transaction, "")
	for _, table := range w.relations[oid].tables {
		described := w.tables[table].described
		described[transaction] = append(described[transaction], oid)
	}
}

// follow reports whether a change may not belong before the gap. Transactions do not commit in the order of their ids, so a
// younger id alone does not show that.
func (s gapSigns) follow(c *cdc.Change) bool {
	has := func(column string) bool { return strings.Contains("\x00"+c.Layout, "\x00"+column+"\x00") }
	lacks := func(column string) bool { return c.Op != cdc.Truncate && !has(column) }
	if slices.ContainsFunc(s.added, has) || slices.ContainsFunc(s.dropped, lacks) {
		return true
	}
	isStranger := func(oid uint32) bool { return slices.Contains(s.strangers, oid) }
	if slices.ContainsFunc(s.described[""], isStranger) || slices.ContainsFunc(s.described[c.Transaction], isStranger) {
		return true
	}
	id, err := strconv.ParseUint(c.Transaction, 10, 32)
	isOlder := func(rewrite uint32) bool { return int32(uint32(id)-rewrite) > 0 } // ids wrap around
	return err == nil && len(s.described[c.Transaction]) > 0 && slices.ContainsFunc(s.rewrites, isOlder)
}
