package auditor

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins"
)

// A check compares both sides at one place of the log. It watches its keys before it reads the source, and reads the target
// after the stream has passed that read. So both sides must agree on each key that the stream has not written meanwhile.
//
// One case is left. A server may log a transaction before it shows it, so the stream can be ahead of the source. Only a
// strict check waits for that. It may wait long, so it is kept for the keys that have differed in another check.

// settle checks suspects until each is equal, reported, or rewritten by the stream.
func (a *Auditor) settle(ctx context.Context, s *scan) error {
	all := s.suspects
	for keys := range slices.Chunk(slices.Sorted(maps.Keys(all)), max(s.rangeRows, 10)) { // a check holds its rows
		open := suspects{}
		for _, key := range keys {
			open[key] = all[key]
		}
		for isFirst, isStrict := true, false; len(open) > 0; isFirst = false {
			c := &check{Auditor: a, sides: s.sides, open: open, wasInSource: s.wasInSource, isStrict: isStrict}
			if err := c.run(ctx); err != nil {
				return err
			}
			open, isStrict = c.left(isFirst), len(c.differences) > 0
		}
	}
	return nil
}

// check is one look at some suspects.
type check struct {
	*Auditor
	*sides
	open     suspects
	isStrict bool
	// wasInSource has the suspects that a range of the source has had.
	wasInSource map[string]bool

	source sourceRows
	// differences has the suspects that are not equal, by their target keys. written has those that the stream has written.
	differences map[string]difference
	written     []string
	// isReported has the differences that are dealt with.
	isReported map[string]bool
}

// difference is the kind of a difference, as a message names it.
type difference string

const (
	missing difference = "missing"
	changed difference = "changed"
	extra   difference = "extra"
	// respelled is a changed row, unless writing it leaves the target as it is.
	respelled difference = "respelled"
)

// sourceRows is what the source has of some suspects.
type sourceRows struct {
	batches []*plugins.Batch
	// keys has the target key of each row of each batch, and hashes the hash of each suspect that exists.
	keys   [][]string
	hashes map[string]uint64
	// hasDirty says that the reader has refused a row, whose key is unknown.
	hasDirty bool
}

// left returns the suspects that need a further check. A row that the stream has written during the first check needs one,
// because that change may be older than the drift. Any later change brings the row as the source has it.
func (c *check) left(isFirst bool) suspects {
	left := suspects{}
	for key := range c.differences {
		if !c.isReported[key] {
			left[key] = c.open[key]
		}
	}
	for _, key := range c.written {
		if isFirst {
			left[key] = c.open[key]
		}
	}
	return left
}

var errRedefined = errors.New("the definition of the table has changed")

func (c *check) run(ctx context.Context) (err error) {
	stream, index := c.o.Stream, c.table.index
	c.watch.begin(index, c.open)
	defer c.watch.end()
	if c.isStrict {
		if err := c.await(ctx, stream.AwaitVisible); err != nil {
			return err
		}
	}
	if c.source, err = c.readSource(ctx); err != nil {
		return err
	}
	if err := c.await(ctx, stream.CatchUp); err != nil {
		return err
	}
	if err := c.readTarget(ctx); err != nil {
		return err
	}
	if c.dropWritten(); !c.isStrict || len(c.differences) == 0 {
		return nil
	}
	if err := c.refuseRedefined(ctx, c.table); err != nil {
		return err
	}
	return stream.Pause(ctx, index, c.repair)
}

func (c *check) readSource(ctx context.Context) (sourceRows, error) {
	found := sourceRows{hashes: map[string]uint64{}}
	err := c.lookUp(ctx, slices.Collect(maps.Values(c.open)), func(b *plugins.Batch) error {
		found.hasDirty = found.hasDirty || len(b.Refused) > 0
		keys, err := c.target.TargetKeys(ctx, c.keysOf(b))
		if err != nil || b.Rows == 0 {
			return err
		}
		for row, hash := range plugins.HashRows(nil, b) {
			if _, isKnown := found.hashes[keys[row]]; isKnown || c.open[keys[row]] == "" { // a server may take two keys for equal
				keys[row] = ""
			} else {
				found.hashes[keys[row]] = hash
			}
		}
		found.batches, found.keys = append(found.batches, b), append(found.keys, keys)
		return nil
	})
	return found, err
}

// eachBatch passes copies of the rows of the source to visit whose target keys are wanted, with these keys.
func (c *check) eachBatch(isWanted func(key string) bool, visit func(rows *plugins.Batch, keys []string) error) error {
	for n, b := range c.source.batches {
		var keys []string
		rows := changelog.CopyRows(c.plan.Plan.Columns, b, func(row int) bool {
			key := c.source.keys[n][row]
			if key == "" || !isWanted(key) {
				return false
			}
			keys = append(keys, key)
			return true
		})
		if rows.Rows == 0 {
			continue
		}
		if err := visit(rows, keys); err != nil {
			return err
		}
	}
	return nil
}

// readTarget finds the differences.
func (c *check) readTarget(ctx context.Context) error {
	c.differences = map[string]difference{}
	kinds := map[changelog.Match]difference{changelog.Missing: missing, changelog.Changed: changed, changelog.Refused: changed, changelog.Respelled: respelled}
	err := c.eachBatch(func(string) bool { return true }, func(rows *plugins.Batch, keys []string) error {
		matches, err := c.target.Compare(ctx, rows, false)
		for row, match := range matches {
			if match != changelog.Equal {
				c.differences[keys[row]] = kinds[match]
			}
		}
		return err
	})
	if err != nil || c.keepsDeleted {
		return err
	}
	var absent []string
	for key, sourceKey := range c.open {
		if _, exists := c.source.hashes[key]; !exists {
			absent = append(absent, sourceKey)
		}
	}
	keys, err := c.parseKeys(absent)
	if err != nil || keys.Rows == 0 {
		return err
	}
	existing, err := c.target.Existing(ctx, keys)
	for _, key := range existing {
		if _, exists := c.source.hashes[key]; !exists && c.open[key] != "" {
			c.differences[key] = extra
		}
	}
	return err
}

// dropWritten takes the keys out of the differences that the stream has written since the check began.
func (c *check) dropWritten() {
	for key := range c.differences {
		if c.watch.wasWritten(key) {
			delete(c.differences, key)
			c.written = append(c.written, key)
		}
	}
}

// standAfterCascade returns the differences that no cascade can have caused. It runs while the stream is paused. A cascade
// deletes or changes a row for good, so the source shows each one that the stream has applied.
func (c *check) standAfterCascade(ctx context.Context) (map[string]difference, error) {
	standing := maps.Clone(c.differences)
	if !c.watch.sawCascade() {
		return standing, nil
	}
	if err := c.o.Stream.AwaitVisible(ctx); err != nil { // MySQL has the cascades, and waits only for running commits
		return nil, err
	}
	now, err := c.readSource(ctx)
	maps.DeleteFunc(standing, func(key string, _ difference) bool { return now.hashes[key] != c.source.hashes[key] })
	return standing, err
}
