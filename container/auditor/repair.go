package auditor

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// repair reports the differences that still stand, and removes them if the audit may. The stream is paused, so no key can
// be written between the last look at the watch and the commit.
func (c *check) repair(ctx context.Context, stream Paused) error {
	c.dropWritten()
	standing, err := c.standAfterCascade(ctx)
	if err != nil {
		return err
	}
	c.isReported = map[string]bool{}
	for key := range standing {
		c.isReported[key] = true
	}
	if err := c.dropRespelled(ctx, stream, standing); err != nil || len(standing) == 0 {
		return err
	}
	for key, kind := range standing {
		if kind == extra && c.wasInSource[key] {
			return c.table.doubtLookUp(key)
		}
	}
	t := c.table
	c.report(standing)
	if !t.repairs() {
		return nil
	}
	if why := c.whyNotRepaired(); why != "" {
		return handOver{why: why}
	}
	changes, err := c.changesOf(standing)
	if err != nil {
		return err
	}
	if err := stream.Commit(ctx, nil, t.progress()); err != nil { // a target without transactions must not lose the count
		return err
	}
	t.State.Repaired += int64(len(standing))
	t.State.Unrepaired -= int64(len(standing))
	t.counts.Repaired += int64(len(standing))
	return stream.Commit(ctx, changes, t.progress())
}

// errReadAgain ends a step that must be repeated at once.
var errReadAgain = errors.New("the range must be read again")

// doubtLookUp follows a look-up that has missed a row of a range. The row may have been deleted outside of the log since then.
// If the same happens again, the look-up is wrong, and a repair would lose the row.
func (t *table) doubtLookUp(key string) error {
	if t.missedKeys[key] {
		return handOver{why: "a look-up in the source has missed a row that it had just shown"}
	}
	t.missedKeys[key] = true
	return errReadAgain
}

// dropRespelled asks the target whether the rows really differ whose values it spells in its own way.
func (c *check) dropRespelled(ctx context.Context, stream Paused, found map[string]difference) error {
	return c.eachBatch(func(key string) bool { return found[key] == respelled }, func(rows *plugins.Batch, keys []string) error {
		wouldChange, err := stream.WouldChange(ctx, rows, c.timed)
		for row, differs := range wouldChange {
			found[keys[row]] = changed
			if !differs {
				delete(found, keys[row])
			}
		}
		return err
	})
}

// whyNotRepaired returns the reason for which an ordinary comparison must decide on the differences of the pass. That
// comparison has the guard against mass deletes, and handles dirty rows.
func (c *check) whyNotRepaired() string {
	const manyRows, manyDeletes = 10_000, 500
	switch state := c.table.State; {
	case c.source.hasDirty:
		return "the audit has found a dirty row"
	case state.Pass.Extra > max(manyDeletes, state.Size/100):
		return "the audit has found many rows that the source does not have"
	case state.Pass.Found > max(manyRows, state.Size/10):
		return "the audit has found many differences"
	}
	return ""
}

// changesOf returns the changes that remove some differences.
func (c *check) changesOf(found map[string]difference) (*changelog.TableChanges, error) {
	changes := new(changelog.TableChanges)
	_ = c.eachBatch(func(key string) bool { return found[key] != "" }, func(rows *plugins.Batch, _ []string) error { // this visit cannot fail
		changes.Keys, changes.Rows = append(changes.Keys, c.keysOf(rows)), append(changes.Rows, rows)
		return nil
	})
	deleted, err := c.parseKeys(c.sourceKeysOf(found, extra))
	if err == nil && deleted.Rows > 0 {
		changes.Keys = append(changes.Keys, deleted)
	}
	return changes, err
}

// sourceKeysOf returns the keys of one kind of differences. Shorter ones come first, so numbers ascend.
func (c *check) sourceKeysOf(found map[string]difference, kind difference) (keys []string) {
	for key := range maps.Keys(found) {
		if found[key] == kind {
			keys = append(keys, c.open[key])
		}
	}
	slices.Sort(keys)
	return keys
}

const (
	// maxLoggedKeys limits the keys that the log gets in one pass, and keysPerLine those of one line.
	maxLoggedKeys = 10_000
	keysPerLine   = 100
)

// report counts the differences and logs their keys. It logs no other value, and a key is never hidden.
func (c *check) report(found map[string]difference) {
	t := c.table
	for _, kind := range []difference{missing, changed, extra} {
		for keys := range slices.Chunk(c.sourceKeysOf(found, kind), keysPerLine) {
			if t.State.Pass.Found < maxLoggedKeys {
				c.logKeys(kind, keys)
			}
			t.State.Pass.Found += int64(len(keys))
			if kind == extra {
				t.State.Pass.Extra += int64(len(keys))
			}
		}
	}
	t.countDrift(int64(len(found)))
}

func (t *table) countDrift(rows int64) {
	t.State.Drifted += rows
	t.State.LastDrift = time.Now().UTC()
	t.counts.Drifted += rows
	if t.repairs() {
		t.State.Unrepaired += rows
	}
}

// reportUnknownKey counts one row, because the audit cannot tell how many have such a key.
func (a *Auditor) reportUnknownKey(t *table) {
	t.countDrift(1)
	a.o.Log.Warn("drift in "+t.Name+": an extra row, with a key that the source cannot have", "subject", job.SubjectAudit, "hint", t.driftHint())
}

func (t *table) driftHint() string {
	if t.repairs() {
		return "somebody has edited the target, or has changed the source outside of its log"
	}
	return "this mirror is from an earlier weft, so the audit only reports. With --compare-every 168h it also repairs"
}

func (c *check) logKeys(kind difference, keys []string) {
	var names, texts []string
	for _, column := range c.keyColumns {
		names = append(names, column.Name)
	}
	for _, key := range keys {
		texts = append(texts, keyText(key))
	}
	rows := phrase.Plural(len(keys), string(kind)+" row")
	c.o.Log.Warn(fmt.Sprintf("drift in %s: %s, with the key %s = %s", c.table.Name, rows, strings.Join(names, ", "), strings.Join(texts, ", ")),
		"subject", job.SubjectAudit, "hint", c.table.driftHint())
}
