package changelog

import (
	"context"
	"io"
	"slices"
)

// version is a state of a row. Its earlier versions lead to each value that it leaves out.
type version struct {
	kind versionKind
	// place and Omission describe the image of a loggedVersion.
	place uint64
	Omission
	// key is that of a storedVersion.
	key string
	// earlier is nil if it is unknown.
	earlier *version
}

type versionKind int

const (
	// loggedVersion is the row of an image.
	loggedVersion versionKind = iota
	// storedVersion is the row before all changes.
	storedVersion
	// movedVersion is the row on its way to another key.
	movedVersion
)

// keyHistory is what the changes do to one key.
type keyHistory struct {
	// last is nil after a delete.
	last *version
	// isChanged says that a change has had the key. isNew says that the first one has moved a row there.
	isChanged, isNew bool
	// isDeleted says that the key has lost a row. isReused says that it has got another one after that.
	isDeleted, isReused bool
}

// keyMoves pairs the deletes and the inserts of the changes from one key to another. They may be in different
// partitions, so either can come first.
type keyMoves struct {
	versions         []*version
	deletes, inserts int
}

func (m *keyMoves) next(count *int) *version {
	*count++
	if *count > len(m.versions) {
		m.versions = append(m.versions, &version{kind: movedVersion})
	}
	return m.versions[*count-1]
}

// lineage follows the keys of the images that leave values out, and the keys from which their rows have come.
type lineage struct {
	keys  map[string]*keyHistory
	moves map[[2]string]*keyMoves
	// images limits the length of a list of versions.
	images int
	// before is the last image before a change, with its key and its version.
	before        uint64
	beforeKey     string
	beforeVersion *version
}

// eachImage visits all images in their order, or only those with some places.
func (m *ChangeReader) eachImage(ctx context.Context, only func(place uint64) bool, visit func(image) error) error {
	var all imageSource = new(imageList(imagesOf(m.loadedChanges)))
	if m.loaded == nil {
		all = &imageCursor{Cursor: m.spool.Read(m.plan.Extent)}
	}
	defer all.Close()
	for {
		i, err := all.next(ctx)
		if err == io.EOF {
			return nil
		}
		if err == nil && (only == nil || only(i.place)) {
			err = visit(i)
		}
		if err != nil {
			return err
		}
	}
}

// keysOf returns the key of an image, and the other one if it is a part of a change of the key. An unknown one is "".
func (m *ChangeReader) keysOf(i image) (own, other string, _ error) {
	key, err := m.keyOf(i)
	if own = string(key); err != nil {
		return "", "", err
	}
	i.layout, i.data = m.partial.OtherKey(i.layout, i.data)
	if i.data != nil {
		key, err = m.keyOf(i)
		other = string(key)
	}
	return own, other, err
}

// traceLineage returns nil if no image leaves a value out.
func (m *ChangeReader) traceLineage(ctx context.Context) (*lineage, error) {
	l := &lineage{keys: map[string]*keyHistory{}, moves: map[[2]string]*keyMoves{}}
	if err := m.findPartialKeys(ctx, l); err != nil || len(l.keys) == 0 {
		return nil, err
	}
	return l, m.eachImage(ctx, nil, func(i image) error {
		own, other, err := m.keysOf(i)
		if err != nil || l.keys[own] == nil {
			return err
		}
		l.images++
		if !i.isAfter() {
			l.remove(i.place, own, other)
			return nil
		}
		omission, err := m.partial.Omitted(i.layout, i.data)
		l.add(&version{place: i.place, Omission: omission}, own, other)
		return err
	})
}

func (m *ChangeReader) findPartialKeys(ctx context.Context, l *lineage) error {
	var before image
	note := func(i image) error {
		own, other, err := m.keysOf(i)
		for _, key := range []string{own, other} {
			if key != "" && l.keys[key] == nil {
				l.keys[key] = &keyHistory{last: &version{kind: storedVersion, key: key}}
			}
		}
		return err
	}
	return m.eachImage(ctx, nil, func(i image) error {
		if !i.isAfter() {
			before = image{place: i.place, layout: i.layout, data: append(before.data[:0], i.data...)}
			return nil
		}
		omission, err := m.partial.Omitted(i.layout, i.data)
		if err != nil || omission.Columns == nil {
			return err
		}
		if before.data != nil && before.place == i.place-1 {
			if err := note(before); err != nil {
				return err
			}
		}
		return note(i)
	})
}

func (l *lineage) movesOf(from, to string) *keyMoves {
	pair := [2]string{from, to}
	if l.moves[pair] == nil {
		l.moves[pair] = new(keyMoves)
	}
	return l.moves[pair]
}

// remove takes the image before a change. newKey is "" unless another change inserts the row there.
func (l *lineage) remove(place uint64, key, newKey string) {
	h := l.keys[key]
	if newKey != "" && h.last != nil { // a tombstone repeats its delete
		moves := l.movesOf(key, newKey)
		moves.next(&moves.deletes).earlier = h.last
	}
	l.before, l.beforeKey, l.beforeVersion = place, key, h.last
	h.last, h.isChanged, h.isDeleted = nil, true, true
}

// add takes the image after a change. oldKey is "" unless another change deletes the row there.
func (l *lineage) add(v *version, key, oldKey string) {
	h := l.keys[key]
	switch hasBefore := l.beforeKey != "" && l.before == v.place-1; {
	case oldKey != "":
		moves := l.movesOf(oldKey, key)
		if h.last == nil || moves.inserts == 0 { // otherwise the producer has sent the change twice
			moves.next(&moves.inserts)
		}
		v.earlier = moves.versions[moves.inserts-1]
	case hasBefore && l.beforeKey != key:
		v.earlier = &version{kind: movedVersion, earlier: l.beforeVersion}
	case hasBefore:
		v.earlier = l.beforeVersion
	default:
		v.earlier = h.last
	}
	if !h.isChanged {
		h.isNew = v.earlier != nil && v.earlier.kind == movedVersion
	}
	h.last, h.isChanged, h.isReused = v, true, h.isDeleted
	switch e := v.earlier; {
	case v.Columns == nil:
		v.earlier = nil
	case e != nil && e.kind == loggedVersion && slices.Equal(e.Columns, v.Columns): // a busy row takes no room
		v.earlier, v.FollowsGap = e.earlier, v.FollowsGap || e.FollowsGap
	}
}

// valueOrigin says where an unchanged value is.
type valueOrigin struct {
	// version is logged or stored; nil if it is unknown.
	version             *version
	isMoved, followsGap bool
}

func (l *lineage) originOf(v *version, column int) (o valueOrigin) {
	for steps := 0; v != nil && steps <= 2*l.images; steps++ { // changes that are paired wrongly could make a circle
		if v.kind == storedVersion || v.kind == loggedVersion && !slices.Contains(v.Columns, column) {
			o.version = v
			break
		}
		o.isMoved, o.followsGap = o.isMoved || v.kind == movedVersion, o.followsGap || v.FollowsGap
		v = v.earlier
	}
	return o
}

// storedKeys returns the keys of the target under which the row of a key may have a value that no image has. The best
// comes first. If the target may have some of the changes already, a moved row may be under its new key, and another
// row under its old one.
func (l *lineage) storedKeys(key string, o valueOrigin, plan *TopicPlan) (keys []string) {
	switch {
	case o.followsGap:
		return nil
	case !o.isMoved && o.version != nil:
		return []string{key}
	case o.isMoved && l.keys[key].isNew && !plan.KeepsDeleted:
		keys = []string{key}
	}
	switch {
	case o.version == nil:
		return keys
	case plan.IsExact:
		return slices.Insert(keys, 0, o.version.key)
	case l.keys[o.version.key].isReused:
		return keys
	}
	return append(keys, o.version.key)
}
