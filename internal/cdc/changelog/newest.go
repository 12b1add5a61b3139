package changelog

import (
	"bytes"
	"context"
	"encoding/binary"
	"hash/maphash"
	"io"

	"github.com/weft-hadoop/weft/internal/support/spill"
)

// image is the Before or the After of a change.
type image struct {
	// place is twice the number of earlier changes of the table, plus 1 for an After.
	place  uint64
	layout string
	data   []byte
}

func (i image) isAfter() bool { return i.place%2 == 1 }

// imageCursor reads the images of a table in their order.
type imageCursor struct {
	*Cursor
	only  BitSet // nil for all
	place uint64
}

func (c *imageCursor) next(ctx context.Context) (image, error) {
	for {
		data := c.change.After
		if c.place%2 == 0 {
			change, err := c.Next(ctx)
			if err != nil {
				return image{}, err
			}
			data = change.Before
		}
		place := c.place
		c.place++
		if len(data) > 0 && (c.only == nil || c.only.Has(place)) {
			return image{place: place, layout: c.change.Layout, data: data}, nil
		}
	}
}

// newestImages returns a cursor over the last image of each key. That is an After if the row still exists. An image
// whose key cannot be read is kept too, and becomes a dirty row.
func (m *ChangeReader) newestImages(ctx context.Context) (*imageCursor, error) {
	all := &imageCursor{Cursor: m.spool.Read(m.plan.Extent)}
	defer all.Close()
	places := &lastPlaces{seed: maphash.MakeSeed()}
	defer places.older.Close()
	newest := make(BitSet, m.plan.Changes/32+1)
	for {
		i, err := all.next(ctx)
		if err == io.EOF {
			return &imageCursor{Cursor: m.spool.Read(m.plan.Extent), only: newest}, places.addTo(newest)
		} else if err != nil {
			return nil, err
		}
		key, err := m.keyOf(i)
		if err != nil {
			return nil, err
		}
		if key == nil {
			newest.Add(i.place)
		} else if err := places.set(key, i.place); err != nil {
			return nil, err
		}
	}
}

// recentKeys is how many keys are merged in memory, so that a row which changes all the time takes little room.
const recentKeys = 1 << 13

// lastPlaces keeps the last place of each key.
type lastPlaces struct {
	seed maphash.Seed
	// recent is a hash table with linear probing. It reuses the memory of its keys, which a map cannot.
	recent  [2 * recentKeys]uint16 // indexes of entries, from 1
	entries []placeEntry
	keys    []byte
	older   spill.Groups
}

type placeEntry struct {
	start, end int // in lastPlaces.keys
	place      uint64
}

func (p *lastPlaces) set(key []byte, place uint64) error {
	const slots = uint64(len(p.recent))
	slot := maphash.Bytes(p.seed, key) % slots
	for ; p.recent[slot] != 0; slot = (slot + 1) % slots {
		if e := &p.entries[p.recent[slot]-1]; bytes.Equal(p.keys[e.start:e.end], key) {
			e.place = place
			return nil
		}
	}
	p.entries = append(p.entries, placeEntry{start: len(p.keys), end: len(p.keys) + len(key), place: place})
	p.keys, p.recent[slot] = append(p.keys, key...), uint16(len(p.entries))
	if len(p.entries) < recentKeys {
		return nil
	}
	return p.spill()
}

// spill moves the recent keys to the older ones.
func (p *lastPlaces) spill() error {
	var value []byte
	for _, e := range p.entries {
		value = binary.AppendUvarint(value[:0], e.place)
		if err := p.older.Add(p.keys[e.start:e.end], value); err != nil {
			return err
		}
	}
	clear(p.recent[:])
	p.entries, p.keys = p.entries[:0], p.keys[:0]
	return nil
}

func (p *lastPlaces) addTo(set BitSet) error {
	if err := p.spill(); err != nil {
		return err
	}
	return p.older.Each(func(_ string, values []string) error {
		place, _ := binary.Uvarint([]byte(values[len(values)-1]))
		set.Add(place)
		return nil
	})
}
