package follow

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// MySQL logs the delete of a parent, but not what it cascades. The target has the same children at that place of the
// log, so the stream finds them there.

// child is a table into which the deletes of another one cascade.
type child struct {
	*table
	cdc.Cascade
}

func (f *Follower) linkCascades() {
	bySource := map[cdc.Table]*table{}
	for _, t := range f.tables {
		for _, source := range t.Shards {
			bySource[source] = t
		}
	}
	for _, t := range f.tables {
		for _, c := range t.now.Cascades {
			parent := bySource[c.Parent]
			parent.children = append(parent.children, child{t, c})
		}
	}
}

func (t *table) addDescendants(found, isVisited map[*table]bool) {
	if isVisited[t] {
		return
	}
	isVisited[t] = true
	for _, c := range t.children {
		found[c.table] = true
		if !c.SetsNull {
			c.addDescendants(found, isVisited)
		}
	}
}

// hasLoggedKey reports whether the target has the same key as its only source table.
func (t *table) hasLoggedKey() bool {
	return t.hasKey() && len(t.shards) == 1 && t.shards[0].constants == nil
}

// maxCascaded limits the keys that one step holds. A comparison takes less memory for more.
const maxCascaded = 200_000

// cascade is the state of one step whose deletes cascade.
type cascade struct {
	*Follower
	changed map[*table]*changelog.TableChanges
	// isFound has the keys of the rows that were found, so that a cycle ends.
	isFound map[foundKey]bool
}

type foundKey struct {
	table *table
	key   string
}

// cascade adds the children of the deleted rows of a table to the changes of its step.
func (f *Follower) cascade(ctx context.Context, parent *table, changed map[*table]*changelog.TableChanges) error {
	if !parent.hasLoggedKey() {
		return leaveError{parent.children[0].table, errors.New("a delete has cascaded from a table that is merged, or has no key")}
	}
	c := cascade{Follower: f, changed: changed, isFound: map[foundKey]bool{}}
	return c.follow(ctx, parent, changelog.Values{Columns: parent.shards[0].changeReader.KeyColumns(), Batch: changed[parent].Keys[0]})
}

// follow takes the keys of deleted rows.
func (c *cascade) follow(ctx context.Context, parent *table, keys changelog.Values) error {
	for _, child := range parent.children {
		found, err := c.reach(ctx, child, keys)
		if err != nil {
			return blame(ctx, child.table, err)
		}
		if found.Batch == nil {
			continue
		}
		if err := c.follow(ctx, child.table, found); err != nil {
			return err
		}
	}
	return nil
}

// reach applies one foreign key. It returns the keys of the deleted children, unless all are known already.
func (c *cascade) reach(ctx context.Context, child child, parents changelog.Values) (none changelog.Values, _ error) {
	if !child.hasLoggedKey() {
		return none, errors.New("a delete has cascaded into a table that is merged, or has no key")
	}
	columns, err := child.columns()
	if err != nil {
		return none, err
	}
	values, ok := parents.Pick(child.References)
	if !ok {
		return none, errors.New("a delete has cascaded from other columns than the key of its parent")
	}
	if child.SetsNull {
		cleared, err := child.target.ClearChildren(ctx, columns, values)
		c.count(child.table, plugins.Changes{Updated: cleared})
		return none, err
	}
	// The children of a row that the target lacks would stay. After a comparison, each table lacks other rows.
	if len(child.children) > 0 && (child.plan.IsFiltered || !child.cursor.IsExact && c.open.notBefore > c.offsetOf(child.cursor.At)) {
		return none, errors.New("a delete has cascaded through rows that the target may lack")
	}
	keys, err := child.target.KeysOfChildren(ctx, columns, values, maxCascaded)
	if err != nil || keys.Rows == 0 {
		return none, err
	}
	found := changelog.Values{Columns: child.shards[0].changeReader.KeyColumns(), Batch: keys}
	known := len(c.isFound)
	for _, key := range found.Keys() {
		c.isFound[foundKey{child.table, key}] = true
	}
	if len(c.isFound) >= maxCascaded {
		return none, fmt.Errorf("a delete has cascaded into more than %d rows", maxCascaded)
	}
	if len(c.isFound) == known {
		return none, nil
	}
	if c.changed[child.table] == nil {
		c.changed[child.table] = &changelog.TableChanges{Table: child.target}
	}
	c.changed[child.table].Keys = append(c.changed[child.table].Keys, keys)
	return found, nil
}

// columns returns the places of the columns of the foreign key in the rows of the target.
func (c child) columns() (places []int, _ error) {
	for _, name := range c.Columns {
		place, ok := c.plan.Columns[strings.ToLower(name)]
		if !ok {
			return nil, fmt.Errorf("a delete has cascaded through the column %s, which the target lacks as it is", name)
		}
		places = append(places, place)
	}
	isUsed := func(name string) bool { return c.plan.IsUsed[strings.ToLower(name)] }
	if c.SetsNull && (c.plan.IsFiltered || c.settings.Deletes == rowsync.Keep || slices.ContainsFunc(c.Columns, isUsed)) {
		return nil, errors.New("a delete has cleared a column on which other values may depend")
	}
	return places, nil
}
