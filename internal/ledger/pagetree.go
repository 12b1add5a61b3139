package ledger

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// A ledger keeps its long lists in trees of pages. A key is in the first page on its path that had room for it, and the
// digits of the key give that path. No key ever moves or goes, so each change is one compare-and-set.

const (
	// The name of a page has one of these letters for each level below the root.
	branches  = "abcd"
	hexDigits = "0123456789abcdef"
)

// page is a node of a tree.
type page struct {
	values    map[string]json.RawMessage // by their keys
	revision  int64
	isChanged bool
}

// pageTree has the pages of one tree that an operation has read, by their names.
type pageTree struct {
	store       Store
	root        string
	keysPerPage int
	pages       map[string]*page
}

func (l Ledger) newTree(name string, keysPerPage int) pageTree {
	return pageTree{store: l.Store, root: l.NamePrefix() + name, keysPerPage: keysPerPage, pages: map[string]*page{}}
}

// pageNamed reads each page only once.
func (t pageTree) pageNamed(ctx context.Context, name string) (_ *page, err error) {
	if p := t.pages[name]; p != nil {
		return p, nil
	}
	p := &page{values: map[string]json.RawMessage{}}
	if p.revision, err = Get(ctx, t.store, name, &p.values); err != nil {
		return nil, err
	}
	t.pages[name] = p
	return p, nil
}

// pageOf returns the page that has a key, or that gets it. The empty key gives the root.
func (t pageTree) pageOf(ctx context.Context, key string) (*page, error) {
	name := t.root
	for level := 0; ; level++ {
		p, err := t.pageNamed(ctx, name)
		if err != nil {
			return nil, err
		}
		if p.values[key] != nil || len(p.values) < t.keysPerPage || level == len(key) {
			return p, nil
		}
		name += string(branches[(strings.IndexByte(hexDigits, key[level])+1)%len(branches)])
	}
}

// get reads the value of a key. It leaves the value as it is if the key is missing.
func (t pageTree) get(ctx context.Context, key string, value any) error {
	p, err := t.pageOf(ctx, key)
	if err != nil || p.values[key] == nil {
		return err
	}
	return json.Unmarshal(p.values[key], value)
}

// set takes effect with save.
func (t pageTree) set(ctx context.Context, key string, value any) error {
	p, err := t.pageOf(ctx, key)
	if err != nil {
		return err
	}
	text, err := json.Marshal(value)
	if err == nil && !bytes.Equal(p.values[key], text) {
		p.values[key], p.isChanged = text, true
	}
	return err
}

// each visits all keys of the page with a name, and of the pages below it. Only a full page has children.
func (t pageTree) each(ctx context.Context, name string, visit func(key string, value json.RawMessage) error) error {
	p, err := t.pageNamed(ctx, name)
	if err != nil {
		return err
	}
	for key, value := range p.values {
		if err := visit(key, value); err != nil {
			return err
		}
	}
	if len(p.values) < t.keysPerPage {
		return nil
	}
	for _, branch := range branches {
		if err := t.each(ctx, name+string(branch), visit); err != nil {
			return err
		}
	}
	return nil
}

// save stores the changed pages. It returns ErrChanged if another run was faster. The tree must not be used after an error.
func (t pageTree) save(ctx context.Context) error {
	for _, name := range slices.Sorted(maps.Keys(t.pages)) { // a page must be full before its children count
		if p := t.pages[name]; p.isChanged {
			if err := Put(ctx, t.store, name, p.values, p.revision); err != nil {
				return err
			}
			delete(t.pages, name) // it has a new revision
		}
	}
	return nil
}
