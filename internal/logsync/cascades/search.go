package cascades

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

const (
	// maxKeys limits the rows that the cascades of a log range reach in one table. A comparison takes less memory for more.
	maxKeys = 200_000
	// maxSearches limits how often one target is searched. A table that refers to itself needs a search for each level.
	maxSearches = 20
)

// family has the children with one position, and their ancestors.
type family struct {
	Options
	log    cdc.Log
	nodes  []*node
	byName map[string]*node
	// firstDelete is the offset of the first transaction whose delete has cascaded.
	firstDelete cdc.Offset
}

// node is a table of a family.
type node struct {
	Table
	index             int // in Options.Tables
	parents, children []*link
	// isFilled says that the table has the position of the family, and its changes in the log range.
	isFilled bool
	deletes  loggedDeletes

	rows     *rows // nil before the first search
	searches int
	// found has the keys of the rows that the cascades may have reached.
	found map[string]bool
	// mayRemain says that the source may still have one of these rows at the end of the log range.
	mayRemain bool
	// failure is why the table cannot be searched.
	failure error
}

// link is a foreign key that cascades.
type link struct {
	cdc.Cascade
	parent, child *node
	// deleted has the referenced values of the parents that may be deleted. isNew says that no search has had them all.
	deleted valueSet
	isNew   bool
	// isFromSearch says that a search of the parent has found some of them.
	isFromSearch bool
	// isBroken says that the child has got a gap through this key.
	isBroken bool
}

// refusal is a reason for a gap that has no values of rows.
type refusal string

// Error implements error.
func (r refusal) Error() string { return string(r) }

// nodeOf adds a table and its ancestors to the family, unless it has them.
func (f *family) nodeOf(index int) *node {
	t := f.Tables[index]
	if n := f.byName[t.Name]; n != nil {
		return n
	}
	n := &node{Table: t, index: index, found: map[string]bool{}}
	f.byName[t.Name] = n
	for _, c := range f.LogRange.Parts[t.Name].Cascades {
		parent := f.nodeOf(slices.IndexFunc(f.Tables, func(t Table) bool { return slices.Contains(t.Shards, c.Parent) }))
		l := &link{Cascade: c, parent: parent, child: n}
		n.parents, parent.children = append(n.parents, l), append(parent.children, l)
	}
	f.nodes = append(f.nodes, n) // after its parents, so that one search of a table is mostly enough
	return n
}

// withAncestors adds a table to a list, and those from which a delete can reach it.
func (n *node) withAncestors(list []*node) []*node {
	if slices.Contains(list, n) {
		return list
	}
	list = append(list, n)
	for _, l := range n.parents {
		list = l.parent.withAncestors(list)
	}
	return list
}

// follow passes the logged deletes on until they reach no further row.
func (f *family) follow(ctx context.Context) error {
	f.firstDelete = math.MaxUint64
	for _, n := range f.nodes {
		if err := f.giveUpAfter(ctx, f.passLoggedDeletes(ctx, n), n.children); err != nil {
			return err
		}
	}
	for {
		at := slices.IndexFunc(f.nodes, func(n *node) bool { return len(n.newLinks()) > 0 })
		if at < 0 {
			break
		}
		n := f.nodes[at]
		links := n.newLinks()
		for _, l := range links {
			l.isNew = false
		}
		if n.failure == nil {
			n.failure = f.search(ctx, n, links)
		}
		if err := f.giveUpAfter(ctx, n.failure, links); err != nil {
			return err
		}
	}
	return f.addKeys(ctx)
}

func (n *node) newLinks() []*link {
	return slices.DeleteFunc(slices.Clone(n.parents), func(l *link) bool { return !l.isNew || l.isBroken })
}

// passLoggedDeletes gives the children of a table the rows that the log has deleted in it.
func (f *family) passLoggedDeletes(ctx context.Context, n *node) error {
	deletes := &n.deletes
	if deletes.bytes == 0 { // the log itself gives the children a gap if it may lack a delete
		return nil
	}
	if deletes.hasGap {
		return refusal("the log has a gap in " + n.Name)
	}
	f.firstDelete = min(f.firstDelete, deletes.first)
	if deletes.bytes > maxDeletedBytes {
		return refusal(fmt.Sprintf("the deleted rows of %s have more than %d MiB", n.Name, maxDeletedBytes>>20))
	}
	for _, l := range n.children {
		err := f.decodeDeleted(ctx, n, l.References, deletes.changes, l.add)
		if err := f.giveUpAfter(ctx, err, []*link{l}); err != nil {
			return err
		}
	}
	return nil
}

// add takes the referenced values of a parent that may be deleted.
func (l *link) add(b *plugins.Batch, columns []int, row int) error {
	isNew, err := l.deleted.add(b, columns, row)
	l.isNew = l.isNew || isNew
	return err
}

// search finds the rows of a table that refer to the deleted parents of some keys, and passes them on to its children.
func (f *family) search(ctx context.Context, n *node, links []*link) (err error) {
	switch n.searches++; {
	case !n.isFilled:
		return refusal(n.Name + " has another position in the log")
	case !f.Continues(n.index):
		return refusal(n.Name + " is compared")
	case n.searches > maxSearches:
		return refusal(fmt.Sprintf("it has more than %d levels", maxSearches))
	}
	if n.rows == nil {
		if n.rows, err = f.openRows(ctx, n); err != nil {
			return err
		}
	}
	if err := n.rows.check(links); err != nil {
		return err
	}
	visit := func(b *plugins.Batch) error { return f.visit(ctx, n, links, b) }
	if err := n.rows.eachLogged(ctx, func(b *plugins.Batch, _ bool) error { return visit(b) }); err != nil {
		return err
	}
	if err := n.rows.eachStored(ctx, links, visit); err != nil {
		return err
	}
	if len(n.children) == 0 || !slices.ContainsFunc(links, func(l *link) bool { return !l.SetsNull }) {
		return nil
	}
	return f.giveUpAfter(ctx, f.checkComplete(ctx, n), n.children)
}

// checkComplete follows a search. It refuses to pass a cascade on through a table whose target may lack one of the deleted
// rows, because the children of such a row would stay.
func (f *family) checkComplete(ctx context.Context, n *node) error {
	if n.rows.plan.IsFiltered {
		return refusal(n.Name + " has a filter or dirty rows")
	}
	if len(n.rows.key) == 0 { // its position does not show dirty rows
		return refusal(n.Name + " has no key")
	}
	stored, err := n.rows.position(ctx)
	if err != nil {
		return err
	}
	if stored.Log != n.Written {
		return refusal("another run has changed the target of " + n.Name)
	}
	if end := queriedUntil(n.Cursor, stored.Snapshot); end != "" {
		if offset, ok := f.log.OffsetOf(end, f.LogRange.End); ok && offset <= f.firstDelete {
			return nil
		}
	}
	return refusal("the target of " + n.Name + " may have lost the deleted rows already")
}

// queriedUntil returns a position from which no query has shown a change to a target; "" if none is known.
func queriedUntil(cursor tablesync.LogCursor, snapshot changelog.Snapshot) cdc.Position {
	switch {
	case cursor.Job == "" && cursor.Seen == "": // the last run has not come to its end
		return ""
	case cursor.Seen == "": // a stream has written logged rows beyond the cursor
		return changelog.BoundOf(snapshot)
	case snapshot == changelog.ExactSnapshot && !cursor.IsExact: // a later stream might have looked rows up
		return cdc.Position(cursor.At)
	}
	return cdc.Position(cursor.Seen)
}

// visit notes the rows of a batch that may refer to a deleted parent.
func (f *family) visit(ctx context.Context, n *node, links []*link, b *plugins.Batch) error {
	for row := range b.Rows {
		for _, l := range links {
			isReached, isCertain := l.deleted.mayHave(b, n.rows.foreignKeys[l], row)
			if !isReached {
				continue
			}
			key, err := n.rows.keyOf(b, row)
			if err != nil {
				return err
			}
			n.found[key] = true
			if len(n.found) > maxKeys {
				return refusal(fmt.Sprintf("it reaches more than %d rows of %s", maxKeys, n.Name))
			}
			n.mayRemain = n.mayRemain || !isCertain || l.SetsNull
			if l.SetsNull {
				continue
			}
			if err := f.passOn(ctx, n, b, row); err != nil {
				return err
			}
		}
	}
	return nil
}

// passOn gives the children of a table one of its rows that may be deleted.
func (f *family) passOn(ctx context.Context, n *node, b *plugins.Batch, row int) error {
	for _, l := range n.children {
		if l.isBroken {
			continue
		}
		var failure error
		if columns := n.rows.references[l]; columns == nil {
			failure = lacksColumns(n.Name, l.References)
		} else {
			l.isFromSearch, failure = true, l.add(b, columns, row)
		}
		if err := f.giveUpAfter(ctx, failure, []*link{l}); err != nil {
			return err
		}
	}
	return nil
}

// giveUpAfter gives the children of some keys a gap, unless failure is nil. It returns a failure that may pass instead.
func (f *family) giveUpAfter(ctx context.Context, failure error, links []*link) error {
	if failure == nil {
		return nil
	}
	why, isRefusal := errors.AsType[refusal](failure)
	if !isRefusal && (ctx.Err() != nil || plugins.ClassOf(failure) == plugins.Transient) {
		return failure
	}
	if !isRefusal {
		f.Log.Info("the rows that a cascade has reached cannot be found", "why", failure)
		why = "the search for its rows has failed"
	}
	for _, l := range links {
		f.giveUp(l, why)
	}
	return nil
}

func (f *family) giveUp(l *link, why refusal) {
	if l.isBroken {
		return
	}
	l.isBroken = true
	if part := f.LogRange.Parts[l.child.Name]; l.child.isFilled {
		part.Gap = cmp.Or(part.Gap, "a delete in "+l.parent.Name+" may have cascaded through a foreign key, and "+string(why))
	}
	if l.SetsNull {
		return
	}
	for _, next := range l.child.children {
		f.giveUp(next, why)
	}
}

// addKeys adds the found keys to the changes of their tables.
func (f *family) addKeys(ctx context.Context) error {
	var reached []*node
	for _, n := range f.nodes {
		if len(n.found) == 0 || n.failure != nil {
			continue
		}
		err := n.dropLoggedDeletes(ctx)
		if err := f.giveUpAfter(ctx, err, n.parents); err != nil {
			return err
		}
		reached = append(reached, n)
	}
	for _, n := range reached {
		part := f.LogRange.Parts[n.Name]
		if part.Gap != "" || len(n.found) == 0 {
			continue
		}
		extent, err := f.Spool.AddKeys(ctx, part.Extent, slices.Sorted(maps.Keys(n.found)), !n.mayHaveRemained(nil))
		if err != nil {
			return err
		}
		part.Extent = extent
	}
	return nil
}

// dropLoggedDeletes forgets the found rows whose last change in the log deletes them anyway. Any row that the log has
// changed may have got another parent.
func (n *node) dropLoggedDeletes(ctx context.Context) error {
	err := n.rows.eachLogged(ctx, func(b *plugins.Batch, exists bool) error {
		key, err := n.rows.keyOf(b, 0)
		if _, isFound := n.found[key]; isFound {
			n.found[key], n.mayRemain = exists, true
		}
		return err
	})
	maps.DeleteFunc(n.found, func(_ string, exists bool) bool { return !exists })
	return err
}

// mayHaveRemained reports whether a found row of the table may still exist, or one through which the search has come.
func (n *node) mayHaveRemained(visited []*node) bool {
	if n.mayRemain || slices.Contains(visited, n) {
		return n.mayRemain
	}
	return slices.ContainsFunc(n.parents, func(l *link) bool {
		return l.isFromSearch && l.parent.mayHaveRemained(append(visited, n))
	})
}
