package elasticsearch

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A native job numbers the documents that have no id. So a request can be sent again, and the documents of an interrupted
// unit can be found and deleted.
//
// Two attempts never share an id. They may read other rows, or the same ones in another order, and the earlier attempt may
// still be alive. So an attempt deletes only its own open unit. The commit deletes what the other attempts have left.

// unitOfAttempt names a unit, whether it was accepted or not.
type unitOfAttempt struct {
	Split      int   `json:"split"`
	Generation int64 `json:"generation"`
	Attempt    int   `json:"attempt"`
	Sequence   int   `json:"sequence"`
}

// unitIDs is the common part of the ids of such a unit.
type unitIDs [11]byte

func (w *writer) idsOf(u unitOfAttempt) unitIDs {
	sum := sha256.Sum256(fmt.Appendln(nil, w.setup.Run, w.setup.Table, w.setup.Planned.UnixNano(), u.Split, u.Generation, u.Attempt, u.Sequence))
	return unitIDs(sum[:])
}

// append appends the id of a document. It looks like those of the server; see generatedID.
func (u unitIDs) append(dst []byte, number int) []byte {
	var id [len(u) + 4]byte
	binary.BigEndian.PutUint32(id[copy(id[:], u[:]):], uint32(number))
	return base64.RawURLEncoding.AppendEncode(dst, id[:])
}

// list returns n ids.
func (u unitIDs) list(first, n int) []string {
	ids := make([]string, n)
	for i := range ids {
		ids[i] = string(u.append(nil, first+i))
	}
	return ids
}

// numbering gives the documents of the open unit their ids.
type numbering struct {
	unitIDs
	next int
}

// mayNumber is false if the rows have ids, or if the server may compute them from the documents.
func (w *writer) mayNumber(x *index) bool {
	c := w.config
	return c.dialect == plugins.DialectNative && !w.hasIDs() && !c.syncs() && c.replaces() &&
		!w.hasPipeline(x) && x.settings.Get("mode").Str != "time_series"
}

func (w *writer) hasPipeline(x *index) bool {
	names := []string{w.config.Pipeline, w.config.URLParams["pipeline"], x.settings.Get("default_pipeline").Str, x.settings.Get("final_pipeline").Str}
	return slices.ContainsFunc(names, func(name string) bool { return name != "" })
}

// numberingOf begins a unit of the open attempt.
func (w *writer) numberingOf(sequence int) numbering {
	a := w.attempt
	return numbering{unitIDs: w.idsOf(unitOfAttempt{a.Split.ID, a.Generation, a.Number, sequence})}
}

// beginNumbering is part of Open.
func (w *writer) beginNumbering(ctx context.Context) error {
	if w.numbering = nil; !w.numbersDocuments || !w.mayNumber(w.index) {
		return nil
	}
	if w.numbering = new(w.numberingOf(w.attempt.Sequence)); !w.attempt.IsReopened {
		return nil
	}
	return w.deleteUnits(ctx, []unitIDs{w.numbering.unitIDs})
}

// planLeftovers returns no operation unless a split may have had several attempts. Its data has the first accepted unit of each later one.
func (w *writer) planLeftovers(units []plugins.Manifest) ([]plugins.Op, error) {
	var firsts []unitOfAttempt
	for _, m := range units {
		u := unitOfAttempt{m.Split, m.Generation, m.Number, m.Sequence}
		if w.numbersDocuments && (u.Generation > 1 || u.Attempt > 1) && (firsts == nil || !firsts[len(firsts)-1].precedes(u)) {
			firsts = append(firsts, u)
		}
	}
	if firsts == nil {
		return nil, nil
	}
	data, err := json.Marshal(firsts)
	return []plugins.Op{{Do: opLeftovers, Label: "delete the documents of interrupted attempts from index " + w.config.name.wildcard(), IsLong: true, Data: data}}, err
}

// precedes reports whether next is a later unit of the same attempt.
func (u unitOfAttempt) precedes(next unitOfAttempt) bool {
	return u.Split == next.Split && u.Generation == next.Generation && u.Attempt == next.Attempt && u.Sequence < next.Sequence
}

func (w *writer) deleteLeftovers(ctx context.Context, op plugins.Op) error {
	var firsts []unitOfAttempt
	if err := json.Unmarshal(op.Data, &firsts); err != nil {
		return err
	}
	var units []unitIDs
	for _, first := range firsts {
		for _, u := range first.interrupted() {
			units = append(units, w.idsOf(u))
		}
	}
	return w.deleteUnits(ctx, units)
}

// unrecordedAttempts is how many attempts of a split a master may have begun beyond those in its journal.
const unrecordedAttempts = 8

// interrupted returns the units that earlier attempts may have begun in the place of an accepted one. Each has two, because
// the next unit begins before the last one is accepted.
func (u unitOfAttempt) interrupted() (units []unitOfAttempt) {
	for generation := int64(1); generation <= u.Generation; generation++ {
		last := u.Attempt + unrecordedAttempts
		if generation == u.Generation {
			last = u.Attempt - 1
		}
		for attempt := 1; attempt <= last; attempt++ {
			units = append(units, unitOfAttempt{u.Split, generation, attempt, u.Sequence}, unitOfAttempt{u.Split, generation, attempt, u.Sequence + 1})
		}
	}
	return units
}

// The numbers of a unit have gaps, where the server has refused documents or has not got a request.
const (
	// firstIDs are enough to see whether a unit has begun.
	firstIDs = 256
	// longestGap ends the search for its last document.
	longestGap = 20_000
	// idsAtOnce limits a query.
	idsAtOnce = 5000
)

// deleteUnits deletes the documents of units. Most of them were never begun.
func (w *writer) deleteUnits(ctx context.Context, units []unitIDs) error {
	x, err := w.findIndex(ctx, w.config.name.wildcard())
	if x == nil {
		return err
	}
	l := leftovers{writer: w, newest: x, step: idsAtOnce}
	if window := x.settings.Get("max_result_window"); window.Exists() {
		l.step = min(l.step, int(window.Int()))
	}
	l.first = min(l.step, firstIDs)
	if err = w.client.refresh(ctx, w.config.name.wildcard()); err == nil {
		err = l.deleteBegun(ctx, units)
	}
	if statusOf(err) == http.StatusForbidden {
		hint := remedy.Hint("grant the user read, write and maintenance on the index, and continue the run with %s", remedy.Resume)
		return fault.Fatal(plugins.ReasonPermission, hint, "an interrupted attempt may have left documents, which would be there twice: %v", err)
	}
	return err
}

// leftovers searches for documents, because a routing, a date or a rollover may have chosen the place of each.
type leftovers struct {
	*writer
	newest *index
	// first and step are the numbers of ids in the first search for a unit, and in the others.
	first, step int
}

func (l leftovers) deleteBegun(ctx context.Context, units []unitIDs) error {
	for group := range slices.Chunk(units, l.step/l.first) {
		var ids []string
		for _, u := range group {
			ids = append(ids, u.list(0, l.first)...)
		}
		hits, err := l.find(ctx, ids)
		for i := 0; len(hits) > 0 && err == nil && i < len(group); i++ {
			err = l.deleteUnit(ctx, group[i])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// deleteUnit deletes from the end, so that a successor finds what an interruption leaves.
func (l leftovers) deleteUnit(ctx context.Context, u unitIDs) error {
	if hits, err := l.find(ctx, u.list(0, l.first)); len(hits) == 0 || err != nil {
		return err
	}
	end := l.first
	for from := end; from < end+max(longestGap, l.config.BatchSize); from += l.step {
		if hits, err := l.find(ctx, u.list(from, l.step)); err != nil {
			return err
		} else if len(hits) > 0 {
			end = from + l.step
		}
	}
	for ; end > l.first; end -= l.step {
		if err := l.deleteIDs(ctx, u.list(end-l.step, l.step)); err != nil {
			return err
		}
	}
	return l.deleteIDs(ctx, u.list(0, l.first))
}

// find returns the hits of some ids.
func (l leftovers) find(ctx context.Context, ids []string) (all []string, _ error) {
	name := l.config.name.wildcard()
	c := &cursor{client: l.client, op: "search index " + name, path: pathOf(name), scroll: true,
		search: object{"query": object{"ids": object{"values": ids}}, metaSource: false}, size: l.step}
	defer c.release()
	for !c.done {
		hits, err := c.next(ctx, 0)
		if err != nil {
			return nil, err
		}
		all = append(all, hits...)
	}
	return all, nil
}

func (l leftovers) deleteIDs(ctx context.Context, ids []string) error {
	hits, err := l.find(ctx, ids)
	if err != nil {
		return err
	}
	b := bulk{client: l.client, config: l.config, path: l.bulkPath(l.newest), window: l.config.BatchSize}
	for i, hit := range hits {
		place := object{metaIndex: gjson.Get(hit, metaIndex).Str, metaID: gjson.Get(hit, metaID).Str}
		if routing := gjson.Get(hit, metaRouting); routing.Exists() {
			place["routing"] = routing.Str
		}
		line, err := json.Marshal(object{modeDelete: place})
		if err != nil {
			return err
		}
		b.add(i, append(line, '\n'))
	}
	if err := b.flush(ctx); err != nil || len(b.refused) == 0 {
		return err
	}
	return fault.Fatal(plugins.ReasonMismatch, "", "index %s refuses to delete a document of an interrupted attempt: %s", l.config.Index, b.refused[0].Cause)
}
