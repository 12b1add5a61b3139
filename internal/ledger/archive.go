package ledger

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
)

// The archive keeps what Decide needs of old loads: each run id that a scheduler may repeat, and the last load of each scope.
//
// It is a tree of pages. A key is in the first page on its path that had room for it, and the digits of the key give that
// path. No key ever moves, so each change is one compare-and-set. A look-up among 100,000 loads reads about six pages.

const (
	keysPerPage = 128
	// The name of a page has one of these letters for each level below the root.
	branches  = "abcd"
	hexDigits = "0123456789abcdef"
)

// page is a node of the archive.
type page struct {
	loads     map[string]json.RawMessage // by their keys
	revision  int64
	isChanged bool
}

// archiveView has the pages that one operation has read, by their names.
type archiveView struct {
	Ledger
	pages map[string]*page
}

// pageOf returns the page that has a key, or that gets it.
func (v archiveView) pageOf(ctx context.Context, key string) (*page, error) {
	name := v.NamePrefix() + "old-"
	for level := 0; ; level++ {
		p := v.pages[name]
		if p == nil {
			p = &page{loads: map[string]json.RawMessage{}}
			var err error
			if p.revision, err = Get(ctx, v.Store, name, &p.loads); err != nil {
				return nil, err
			}
			v.pages[name] = p
		}
		if p.loads[key] != nil || len(p.loads) < keysPerPage || level == len(key) {
			return p, nil
		}
		name += string(branches[(strings.IndexByte(hexDigits, key[level])+1)%len(branches)])
	}
}

// get returns the load under a key. Its Number is 0 if there is none.
func (v archiveView) get(ctx context.Context, key string) (load Load, _ *page, _ error) {
	p, err := v.pageOf(ctx, key)
	if err != nil || p.loads[key] == nil {
		return load, p, err
	}
	err = json.Unmarshal(p.loads[key], &load)
	return load, p, err
}

// archiveKeys returns the keys under which the archive would keep a load.
func archiveKeys(l *Load) (keys []string) {
	if l.IsNamed || l.State != Committed {
		keys = append(keys, l.ID)
	}
	if l.FoundEmpty {
		keys = append(keys, emptiedKey(l.Part))
	}
	if l.State == Committed {
		keys = append(keys, l.Overwrites...)
	}
	return keys
}

// committedKeys returns the Number of the newest committed load of the head for each key of the archive.
func (h *Head) committedKeys() map[string]int64 {
	numbers := map[string]int64{}
	for _, l := range h.Loads {
		if l.State == Committed {
			for _, key := range archiveKeys(&l) {
				numbers[key] = l.Number
			}
		}
	}
	return numbers
}

// archive stores the loads that leave a head. It precedes the write of that head, so a crash forgets nothing.
func (l Ledger) archive(ctx context.Context, old []Load, h *Head) error {
	if len(old) == 0 {
		return nil
	}
	for {
		if err := l.archiveOnce(ctx, old, h.committedKeys()); !errors.Is(err, ErrChanged) {
			return err
		}
	}
}

func (l Ledger) archiveOnce(ctx context.Context, old []Load, inHead map[string]int64) error {
	v := archiveView{l, map[string]*page{}}
	for _, load := range old {
		for _, key := range archiveKeys(&load) {
			if inHead[key] > load.Number {
				continue
			}
			known, p, err := v.get(ctx, key)
			if err != nil {
				return err
			}
			if known.Number >= load.Number {
				continue
			}
			if p.loads[key], err = json.Marshal(archivedForm(load, key)); err != nil {
				return err
			}
			p.isChanged = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(v.pages)) { // a page must be full before its children count
		if p := v.pages[name]; p.isChanged {
			if err := Put(ctx, l.Store, name, p.loads, p.revision); err != nil {
				return err
			}
		}
	}
	return nil
}

// archivedForm leaves out the large fields.
func archivedForm(l Load, key string) Load {
	l.Saved = ""
	l.Notes = nil
	if key != l.ID && key != emptiedKey(l.Part) {
		l.Overwrites = []string{key}
	} else {
		l.Overwrites = nil
	}
	return l
}

// LoadsFor returns the loads that concern a request: some of the archive, and then all of the head.
func (l Ledger) LoadsFor(ctx context.Context, h *Head, r Request) ([]Load, error) {
	if h.Archived == 0 {
		return h.Loads, nil
	}
	v := archiveView{l, map[string]*page{}}
	inHead := h.committedKeys()
	var found []Load
	add := func(keys ...string) error {
		for _, key := range keys {
			if inHead[key] > 0 {
				continue
			}
			load, _, err := v.get(ctx, key)
			if err != nil {
				return err
			}
			isOutdated := load.State != Committed && Newest(h.Loads, load.ID) != nil
			if load.Number > 0 && !isOutdated {
				found = append(found, load)
			}
		}
		return nil
	}
	if Newest(h.Loads, r.ID) == nil {
		if err := add(r.ID); err != nil {
			return nil, err
		}
	}
	if len(found) > 0 { // the rows of an old load may have gone since
		if err := add(emptiedKey(found[0].Part), AllRowsOf(found[0].Part)); err != nil {
			return nil, err
		}
	}
	err := add(r.Respects...)
	return append(found, h.Loads...), err
}
