package elasticsearch

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// The operations of a commit.
const (
	opLeftovers = "leftovers"
	opRestore   = "restore"
	opRefresh   = "refresh"
	opAlias     = "alias"
	opPrune     = "prune"
	opSwitch    = "switch"
	opRetire    = "retire"
)

// Fence implements plugins.Committer. An index cannot keep an earlier generation out.
func (w *writer) Fence(ctx context.Context, _ int64, _ []plugins.Attempt) error {
	return w.beginFastLoad(ctx)
}

// Audit is plugins.TargetInfo.Audit. It finds out that the index was deleted. Writers do not
// notice this, because their next request creates a new index.
func (w *writer) Audit(ctx context.Context, units []plugins.Manifest) error {
	if w.config.syncs() || w.config.name.dated() { // the record of a sync vanishes with its index
		return nil
	}
	x, err := w.preparedIndex(ctx)
	if err != nil {
		return err
	}
	for _, u := range units {
		if u.Store != "" && u.Store != x.uuid() {
			return w.errDeleted()
		}
	}
	return w.confirmLoad(ctx)
}

// Plan implements plugins.Committer.
func (w *writer) Plan(ctx context.Context, units []plugins.Manifest) ([]plugins.Op, error) {
	if err := w.Audit(ctx, units); err != nil {
		return nil, err
	}
	name := w.config.name.wildcard()
	ops, err := w.planLeftovers(units)
	if err != nil {
		return nil, err
	}
	if w.config.FastLoad {
		ops = append(ops, plugins.Op{Do: opRestore, Label: "restore refresh interval and replicas of index " + name})
	}
	if w.config.syncs() && w.setup.Migration.Prune {
		ops = append(ops, plugins.Op{Do: opPrune, Label: "remove the dropped columns from index " + name, IsLong: true})
	}
	ops = append(ops, plugins.Op{Do: opRefresh, Label: "refresh index " + name, Output: name})
	if w.switchesAlias {
		if _, err := w.findPredecessor(ctx); err != nil {
			return nil, err
		}
		ops = append(ops, plugins.Op{Do: opSwitch, Label: "switch alias " + w.jobIndex + " to index " + name},
			plugins.Op{Do: opRetire, Label: "delete the indices of earlier runs into " + w.jobIndex})
	}
	if len(w.config.Alias) > 0 {
		ops = append(ops, plugins.Op{Do: opAlias, Label: "point alias " + strings.Join(w.config.Alias, ",") + " to index " + name})
	}
	return ops, nil
}

// Apply implements plugins.Committer.
func (w *writer) Apply(ctx context.Context, op plugins.Op) error {
	switch op.Do {
	case opLeftovers:
		return w.deleteLeftovers(ctx, op)
	case opRestore:
		return w.RestoreSettings(ctx)
	case opRefresh:
		return unlessForbidden(w.client.refresh(ctx, w.config.name.wildcard()))
	case opAlias:
		return w.moveAliases(ctx)
	case opPrune:
		return w.prune(ctx)
	case opSwitch:
		return w.switchAlias(ctx)
	case opRetire:
		return w.removeOlderIndices(ctx)
	}
	return fmt.Errorf("unknown operation %q", op.Do)
}

// moveAliases changes all aliases in one atomic request.
func (w *writer) moveAliases(ctx context.Context) error {
	var actions []object
	for _, alias := range w.config.Alias {
		holders, err := w.client.call(ctx, "look up alias "+alias, "GET", "/_alias"+pathOf(alias), nil)
		if err != nil && statusOf(err) != http.StatusNotFound {
			return err
		}
		if mayTake, err := w.mayTakeAlias(ctx, alias, slices.Sorted(maps.Keys(holders.Map()))); err != nil {
			return err
		} else if !mayTake {
			continue
		}
		for name := range holders.Map() {
			if name != w.config.Index && w.config.AliasMode == "exclusive" {
				actions = append(actions, object{"remove": object{"index": name, "alias": alias}})
			}
		}
		if !holders.Map()[w.config.Index].Exists() { // adding it again would drop its filter
			add, err := w.exclusiveDefinition(ctx, alias)
			if err != nil {
				return err
			}
			add["index"], add["alias"] = w.config.Index, alias
			actions = append(actions, object{"add": add})
		}
	}
	if len(actions) == 0 {
		return nil
	}
	// After a lost answer the engine repeats the whole operation, with a new look-up.
	_, err := w.client.send(ctx, request{op: "change aliases", method: "POST", path: "/_aliases", body: object{"actions": actions}})
	return err
}

// mayTakeAlias is false if an exclusive alias has moved on to the index of a later run. A sync goes on for years, so it also
// leaves the alias at each index that is newer than its own.
func (w *writer) mayTakeAlias(ctx context.Context, alias string, holders []string) (bool, error) {
	if w.config.AliasMode != "exclusive" {
		return true, nil
	}
	own, err := w.preparedIndex(ctx)
	if err != nil {
		return false, err
	}
	if own.aliases[alias].Exists() && w.config.syncs() {
		return true, nil
	}
	for _, name := range holders {
		x, err := w.findIndex(ctx, name)
		if err != nil {
			return false, err
		}
		if x != nil && x.name != own.name && (w.hasLaterLoad(x) || w.config.syncs() && x.isNewerThan(own)) {
			w.setup.Log.Warn("alias "+alias+" stays at the newer index "+x.name, "hint", "move it by hand, if index "+own.name+" shall have it")
			return false, nil
		}
	}
	if w.hasLaterLoad(own) {
		return true, nil
	}
	return true, w.putMapping(ctx, own, object{"_meta": w.loadedMeta(own)})
}

// Abort implements plugins.Committer. Documents that were written stay, unless they wait for the switch of an alias.
func (w *writer) Abort(ctx context.Context) error {
	if w.switchesAlias {
		return w.removeNewIndex(ctx)
	}
	return w.RestoreSettings(ctx)
}
