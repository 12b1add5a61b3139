package tablesync

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// A plugins.KeyDeleter stores each row under an id that is made from its key. With another key the same row gets a second
// id. Only a sync that reads all rows, and deletes or marks the others, leaves each row once.

// HasIDs reports whether the run is a sync into such a store.
func (p *Planner) HasIDs() bool {
	if p == nil {
		return false
	}
	isStore := p.writer.KeyDeleter != nil
	return isStore && p.info().IsOn
}

// keyDigest describes what the ids are made from; "" if the target has none.
func (p *Planner) keyDigest() string {
	if !p.HasIDs() {
		return ""
	}
	key := p.Key()
	if upserter := p.writer.Upserter; upserter != nil && key == nil { // different values may make one id
		key, _ = upserter.UpsertKey()
	}
	spelledAlike := []plugins.Kind{plugins.KindInt64, plugins.KindUint64, plugins.KindString}
	var parts []string
	for _, i := range key {
		c := p.o.Plan.Columns[i]
		parts = append(parts, c.Name)
		if !slices.Contains(spelledAlike, c.Kind) {
			parts = append(parts, fmt.Sprint(c.Kind, c.Scale))
		}
		if p.o.Plan.Target[i].IsUUID {
			parts = append(parts, "uuid")
		}
	}
	return digest(parts...)
}

// hasOtherKey is false for a record that names no key.
func (r record) hasOtherKey(keyDigest string) bool { return r.Key != "" && r.Key != keyDigest }

func (p *Planner) isKeyChanged() bool { return p.record.hasOtherKey(p.plan.KeyDigest) }

// checkKey refuses a sync that would keep the rows under their old ids.
func (p *Planner) checkKey(ctx context.Context) error {
	if p.Settings.Deletes != rowsync.Keep || p.Settings.TakeOver || !p.isKeyChanged() {
		return nil
	}
	if hasRows, err := p.hasRows(ctx); !hasRows {
		return err
	}
	hint := remedy.Hint("name the old key with %s, or sync once with %s, which also deletes the kept rows. "+
		"If the key has the same values, as after a rename, sync once with %s",
		remedy.Key, remedy.Deletes.To("apply"), remedy.TakeOver)
	return fault.Fatal(plugins.ReasonSchema, hint, "the key has changed, so %s would keep each row under its old key, too", p.info().Name)
}
