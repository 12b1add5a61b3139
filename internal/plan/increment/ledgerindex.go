package increment

import (
	"context"
	"reflect"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/upgrade"
	"github.com/weft-hadoop/weft/plugins"
)

// A ledger cannot list its texts. So one of them, the index, says which texts have positions for a target. It leads a run on a
// new machine to its position after the source has moved or the condition has changed, and to those of other jobs. A usual
// night does not change it.

// maxIndexEntries limits the index. A tunnel may have another port each night.
const maxIndexEntries = 2000

// indexEntry says that a text has positions of a job for some sources.
type indexEntry struct {
	Text string `json:"text"`
	// Job is the id of the job's name, and Table its table if it has many.
	Job   string `json:"job"`
	Table string `json:"table,omitempty"`
	// Name is the positionName, and Sources is the result of sourcesOf.
	Name    string   `json:"name,omitempty"`
	Sources []string `json:"sources"`
	// These are the fields of job.Stream.
	Servers   [][]string `json:"servers"`
	ServerIDs []string   `json:"server_ids,omitempty"`
	Follows   []string   `json:"follows,omitempty"`
	localSource
}

func (l *positionLedger) entryOf(p ledgerPosition) indexEntry {
	s := p.Stream
	return indexEntry{Text: s.LedgerText, Job: job.ID(l.Spec.Name), Table: l.Spec.TableName(), Name: s.Source.Name, Sources: sourcesOf(s),
		Servers: s.Source.Servers, ServerIDs: s.ServerIDs, Follows: s.Follows, localSource: p.localSource}
}

// indexName is the same for the targets of all days, because they may share their positions.
func (l *positionLedger) indexName() string {
	return "position-index-" + ledger.Digest(strings.ToLower(namePattern(l.stream.Target.Name)))
}

// list adds an entry to the index. It may return ledger.ErrChanged.
func (l *positionLedger) list(ctx context.Context, entry indexEntry) error {
	var index []indexEntry
	revision, err := ledger.Get(ctx, l.Store, l.indexName(), &index)
	if err != nil || slices.ContainsFunc(index, func(old indexEntry) bool { return reflect.DeepEqual(old, entry) }) {
		return err
	}
	index = append(index, entry)
	return ledger.Put(ctx, l.Store, l.indexName(), index[max(0, len(index)-maxIndexEntries):], revision)
}

// findTexts returns the names of the job's texts for the source of the run, and the entries of other jobs and tables for it.
func (l *positionLedger) findTexts(ctx context.Context) (own []string, others []indexEntry, _ error) {
	var index []indexEntry
	if _, err := ledger.Get(ctx, l.Store, l.indexName(), &index); err != nil {
		return nil, nil, err
	}
	source, isListed := l.stream.Source, false
	for _, e := range index {
		isOfJob := e.Job == job.ID(l.Spec.Name) && e.Table == l.Spec.TableName()
		isListed = isListed || isOfJob
		shared, _ := matchSources(sourcesOf(l.stream), e.Sources)
		switch {
		case len(shared) == 0 || !l.hasServers(ctx, e.Servers, e.ServerIDs, e.localSource):
		case !isOfJob:
			others = append(others, e)
		case source.Name == "" || e.Name == "" || job.ID(e.Name) == job.ID(source.Name):
			own = append(own, e.Text)
		}
	}
	own = append(own, l.ownText())
	if !isListed && len(source.Servers) > 0 {
		var addresses []struct {
			upgrade.SourceAddress
			localSource
		}
		if _, err := ledger.Get(ctx, l.Store, upgrade.SourceAddressesOf(l.digestWith(nil)), &addresses); err != nil {
			return nil, nil, err
		}
		for _, a := range addresses {
			if l.hasServers(ctx, a.Servers, a.ServerIDs, a.localSource) {
				own = append(own, l.textAt(a.FirstServers))
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(own))), others, nil
}

// hasServers reports whether the run reads the servers that an earlier one has found at some addresses.
func (l *positionLedger) hasServers(ctx context.Context, addresses [][]string, ids []string, local localSource) bool {
	return hasSameIDs(ids, l.stream.ServerIDs) || hasSameAddresses(addresses, l.stream.Source.Servers) && !local.isOfOtherMachine(ctx, l.Target)
}

// EachInLedger visits the positions that any job has in the ledger of a job's target. That job need not be incremental.
func EachInLedger(ctx context.Context, o Options, visit func(job string, p checkpoint.Position)) error {
	stream := new(job.Stream)
	err := o.Spec.WithWriter(o.Registry, o.Run, o.Log, func(writer plugins.Writer) (err error) {
		stream.Target, err = targetOf(ctx, writer)
		return err
	})
	if err != nil {
		return err
	}
	return jobledger.With(ctx, jobledger.Options{Spec: o.Spec, Registry: o.Registry, Run: o.Run, Log: o.Log}, func(t *jobledger.Target) error {
		if !t.IsInTarget {
			return nil
		}
		var index []indexEntry
		_, err := ledger.Get(ctx, t.Store, (&positionLedger{stream: stream}).indexName(), &index)
		isRead := map[string]bool{}
		for _, e := range index {
			var list []ledgerPosition
			if !isRead[e.Text] && err == nil {
				_, err = ledger.Get(ctx, t.Store, e.Text, &list)
			}
			isRead[e.Text] = true
			for _, p := range list {
				visit(e.Job, p.Position)
			}
		}
		return err
	})
}
