package rowdiff

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/spill"
	"github.com/weft-hadoop/weft/plugins"
)

// ReadFunc passes rows to visit.
type ReadFunc func(ctx context.Context, visit func(*plugins.Batch) error) error

// Side is the source or the target.
type Side struct {
	Columns []plugins.Column
	// Zones has the zone of each column that has its own, by its name. A text of the other side is a time in that zone.
	Zones map[string]*time.Location
	// Read passes all rows.
	Read ReadFunc
	// ReadUnproved, if set, replaces the first Read. It leaves out the rows that are known to be equal, which are not counted.
	ReadUnproved ReadFunc
	// LookUp, if set, passes the selected rows. It fails if the side cannot search them.
	LookUp func(ctx context.Context, s plugins.RowSelection, visit func(*plugins.Batch) error) error
}

// The indexes of the sides.
const (
	Source = 0
	Target = 1
)

// Roles name the sides.
var Roles = [2]string{"source", "target"}

// Pair has the index of a column on each side.
type Pair [2]int

// Options describe a comparison.
type Options struct {
	Sides [2]Side
	// Key identifies a row, and Values are the other compared columns. Without a key the sides are multisets.
	Key, Values []Pair
	// Mark is the index of the target's column that is not NULL in deleted rows, or -1. IgnoresExtra accepts all extra rows.
	Mark         int
	IgnoresExtra bool
	// Rereads asks to read the sides again if rows differ, because they may change while they are compared.
	Rereads bool
	// Follower, if set, lets each such read wait for the changes that are on their way.
	Follower Follower
	// Zone is that of times without one.
	Zone *time.Location
	// CutsMicroseconds says that the times in Values are compared to the millisecond.
	CutsMicroseconds bool
	// Respell, if set, returns texts of a column of the source as a column of the target would spell them. It returns texts
	// itself if no value changes.
	Respell func(ctx context.Context, from, to plugins.Column, texts *plugins.Vector) (*plugins.Vector, error)
	// Report gets each difference, one at a time and in no fixed order.
	Report func(Row) error
}

type comparison struct {
	Options
	lock sync.Mutex // of groups, counts and Report
	// groups has the side and the values of each row under its key. Without a key, it has the side under the values.
	groups spill.Groups
	counts Counts
	// suspects has the rows of the keys that differ, until they are read again. It is nil if none will be.
	suspects     map[string]*suspect
	suspectBytes int
	// hasRespelledKeys says that a side stores a key in another spelling than the canonical one, so a search would miss it.
	hasRespelledKeys bool
	// isCatchingUp holds during the first wait for a follower, in which the target replays old changes.
	isCatchingUp bool
	// hasMoved says that the current round has found a suspect in flight, or changed in the target.
	hasMoved bool
	// isBehind says that a wait has reached its limit, so no further suspect can be tested.
	isBehind bool
}

// Compare reads both sides at the same time, and reports their differences.
func Compare(ctx context.Context, o Options) (_ Counts, err error) {
	c := &comparison{Options: o}
	defer func() { err = errors.Join(err, c.groups.Close()) }()
	err = parallel.Each(ctx, len(Roles), Roles[:], func(ctx context.Context, side int, _ string) error {
		read := c.Sides[side].ReadUnproved
		if read == nil {
			read = c.Sides[side].Read
		}
		return c.read(ctx, side, read, c.groups.Add, c.countSkipped)
	})
	if err != nil {
		return Counts{}, err
	}
	if o.Rereads {
		c.suspects = map[string]*suspect{}
	}
	err = c.groups.Each(func(key string, rows []string) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		sides := sidesOf(rows)
		if c.suspects != nil && c.differs(sides) {
			return c.addSuspect(ctx, key, sides)
		}
		return c.compareGroup(key, sides)
	})
	if err == nil {
		err = c.testSuspects(ctx)
	}
	if err == nil {
		err = c.reportSuspects()
	}
	return c.counts, err
}

// read passes the live rows of a side to add, and then each batch to done.
func (c *comparison) read(ctx context.Context, side int, read ReadFunc, add func(key, row []byte) error, done func(side int, b *plugins.Batch) error) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("read the %s: %w", Roles[side], err)
		}
	}()
	var columns []*normalizer
	for _, p := range slices.Concat(c.Key, c.Values) {
		own, other := c.Sides[side].Columns[p[side]], c.Sides[1-side].Columns[p[1-side]]
		n, err := newNormalizer(p[side], own, other, side == Target, cmp.Or(c.Sides[1-side].Zones[other.Name], c.Zone))
		if err != nil {
			return err
		}
		n.cutsMicroseconds = c.CutsMicroseconds && len(columns) >= len(c.Key)
		columns = append(columns, n)
	}
	grouped := len(c.Key)
	if grouped == 0 {
		grouped = len(columns)
	}
	var key, values []byte
	return read(ctx, func(b *plugins.Batch) (err error) {
		if side == Source && c.Respell != nil {
			if b, err = c.respelled(ctx, b, columns); err != nil {
				return err
			}
		}
		for _, n := range columns {
			n.begin(b)
		}
		c.lock.Lock()
		defer c.lock.Unlock()
		for row := range b.Rows {
			if c.isMarked(side, b, row) {
				continue
			}
			key = encode(key[:0], columns[:grouped], b, row)
			values = encode(append(values[:0], byte(side)), columns[grouped:], b, row)
			if err := add(key, values); err != nil {
				return err
			}
		}
		for _, n := range columns[:len(c.Key)] {
			c.hasRespelledKeys = c.hasRespelledKeys || n.hasRespelled
		}
		return cmp.Or(done(side, b), ctx.Err())
	})
}

func (c *comparison) isMarked(side int, b *plugins.Batch, row int) bool {
	return side == Target && c.Mark >= 0 && !b.Columns[c.Mark].IsNull(row)
}

// countSkipped counts the rows of a batch that are not compared, and reports the unreadable ones.
func (c *comparison) countSkipped(side int, b *plugins.Batch) error {
	for row := range b.Rows {
		if c.isMarked(side, b, row) {
			c.counts.Ignored++
		}
	}
	for _, refused := range b.Refused {
		place := "in the " + Roles[side]
		if refused.Column != "" {
			place += ", column " + refused.Column
		}
		c.counts.Unreadable++
		if err := c.Report(Row{Kind: "unreadable", Cause: place + ": " + refused.Cause}); err != nil {
			return err
		}
	}
	return nil
}

// encode appends values of a row. Each is its length plus one as a varint, and its text. NULL is a 0.
func encode(dst []byte, columns []*normalizer, b *plugins.Batch, row int) []byte {
	var length [binary.MaxVarintLen64]byte
	for _, n := range columns {
		v, start := &b.Columns[n.index], len(dst)
		if dst = append(dst, 0); !v.IsNull(row) {
			dst = n.appendText(dst, v, row)
			dst = slices.Replace(dst, start, start+1, binary.AppendUvarint(length[:0], uint64(len(dst)-start))...)
		} else if n.list != nil && n.list.isEmptyForNull {
			dst = append(dst[:start], byte(len("[]")+1), '[', ']')
		}
	}
	return dst
}

func (c *comparison) decode(columns []Pair, encoded string) map[string]*string {
	values, rest := make(map[string]*string, len(columns)), []byte(encoded)
	for _, p := range columns {
		name := c.Sides[Source].Columns[p[Source]].Name
		length, n := binary.Uvarint(rest)
		if values[name], rest = nil, rest[n:]; length > 0 {
			values[name], rest = new(string(rest[:length-1])), rest[length-1:]
		}
	}
	return values
}

// sidesOf sorts the rows of one key, and divides them.
func sidesOf(rows []string) [2][]string {
	slices.Sort(rows)
	at, _ := slices.BinarySearch(rows, string(rune(Target)))
	return [2][]string{rows[:at], rows[at:]}
}

// compareGroup compares the sorted rows that have one key. If a side has several, each row needs an equal one on the other side.
func (c *comparison) compareGroup(key string, sides [2][]string) (err error) {
	source, target := sides[Source], sides[Target]
	isExtra := len(source) == 0
	if len(source) == 1 && len(target) == 1 && source[0][1:] != target[0][1:] {
		return c.reportChanged(key, source[0][1:], target[0][1:])
	}
	if len(c.Key) > 0 && max(len(source), len(target)) > 1 {
		c.counts.RepeatedKeys++
	}
	for err == nil && len(source)+len(target) > 0 {
		order := len(target) - len(source)
		if len(source) > 0 && len(target) > 0 {
			order = strings.Compare(source[0][1:], target[0][1:])
		}
		switch {
		case order < 0:
			err, source = c.reportAlone(key, source[0]), source[1:]
		case order > 0 && c.IgnoresExtra && isExtra:
			c.counts.Ignored++
			target = target[1:]
		case order > 0:
			err, target = c.reportAlone(key, target[0]), target[1:]
		default:
			c.counts.Equal++
			source, target = source[1:], target[1:]
		}
	}
	return err
}

func (c *comparison) reportChanged(key, source, target string) error {
	r := Row{Kind: "changed", Key: c.decode(c.Key, key), Source: c.decode(c.Values, source), Target: c.decode(c.Values, target)}
	for name, a := range r.Source {
		if b := r.Target[name]; a == b || a != nil && b != nil && *a == *b {
			delete(r.Source, name)
			delete(r.Target, name)
		}
	}
	c.counts.Changed++
	return c.Report(r)
}

// reportAlone reports a row that the other side lacks.
func (c *comparison) reportAlone(key, row string) error {
	values := row[1:]
	if len(c.Key) == 0 {
		values = key
	}
	if row[0] == Source {
		c.counts.Missing++
		return c.Report(Row{Kind: "missing", Key: c.decode(c.Key, key), Source: c.decode(c.Values, values)})
	}
	c.counts.Extra++
	return c.Report(Row{Kind: "extra", Key: c.decode(c.Key, key), Target: c.decode(c.Values, values)})
}
