package increment

import (
	"cmp"
	"context"
	"reflect"
	"slices"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// The ledger of the target has the positions of a job, with their histories. Each change goes there first, by compare-and-set.
// The state folder then keeps it too. What that folder has counts in two cases:
//
//   - The ledger lacks the position. The target may have no place for it, may be the new one of a day, or may have been dropped.
//   - It is ahead of the ledger. So the target was restored, and the run asks about the lost rows.

// maxLedgerPositions limits the positions in one text. A job whose condition selects one day adds one each day.
const maxLedgerPositions = 100

// ledgerPosition is one position in a ledger.
type ledgerPosition struct {
	checkpoint.Position
	localSource
}

// localSource is zero unless the source is a local file or a server at localhost. Another machine may have other rows there.
// So it ignores what this Host has stored, unless it reaches the same Server.
type localSource struct {
	Host   string `json:"host,omitempty"`
	Server string `json:"server,omitempty"`
}

func localSourceOf(ctx context.Context, t *jobledger.Target) (local localSource, _ error) {
	source, err := t.DescribeSource()
	if source.HasLocalFiles || source.HasLocalServer {
		local.Host = jobledger.ThisHost()
	}
	if source.HasLocalServer && err == nil {
		local.Server, err = t.LocalServer(ctx)
	}
	return local, err
}

// isOfOtherMachine reports whether the run reaches other rows at the same address.
func (local localSource) isOfOtherMachine(ctx context.Context, t *jobledger.Target) bool {
	if local.Host == "" || local.Host == jobledger.ThisHost() {
		return false
	}
	server, err := t.LocalServer(ctx)
	return err != nil || server != local.Server
}

// sharesPosition is false for a job whose tool keeps no position in its target, and if the ledger would show a hidden value.
// DataX has no positions, so a job in its form that names one asks for those of weft, as an imported job of DataX-Web does.
func sharesPosition(spec *job.Spec, stream *job.Stream) bool {
	if stream == nil || spec.Hides(stream.Source.Column) {
		return false
	}
	return jobledger.SharesPositions(spec) || spec.Dialect == plugins.DialectDataX && stream.Source.Name != "" && !spec.HasPositionOfCall()
}

// positionLedger is the ledger of a target, as the run of one stream sees it.
type positionLedger struct {
	*jobledger.Target
	sourceKey string
	stream    *job.Stream
}

// ledgerOf returns nil if the ledger keeps no positions of the job. t may be nil.
func ledgerOf(t *jobledger.Target, sourceKey string, stream *job.Stream) *positionLedger {
	if t == nil || !t.IsInTarget || !sharesPosition(t.Spec, stream) {
		return nil
	}
	return &positionLedger{Target: t, sourceKey: sourceKey, stream: stream}
}

// digestWith identifies the job with its source at some servers.
func (l *positionLedger) digestWith(servers [][]string) string {
	stream := *l.stream
	stream.Source.Servers = servers
	key := keyInTarget(l.Spec, l.sourceKey, &stream)
	return ledger.Digest(key.Job, key.Selection, l.Spec.TableName(), namePattern(stream.Target.Name))
}

// textAt names the text for the positions that the job begins at some servers. A position never leaves its text.
func (l *positionLedger) textAt(servers [][]string) string {
	return "positions-" + l.digestWith(servers)
}

func (l *positionLedger) ownText() string {
	return cmp.Or(l.stream.LedgerText, l.textAt(l.stream.FirstAddresses()))
}

// positionText is one text of a ledger, as it was read.
type positionText struct {
	name     string
	revision int64
	list     []ledgerPosition
}

// read leaves out the positions of another machine's local source.
func (l *positionLedger) read(ctx context.Context, name string) (text positionText, err error) {
	text.name = name
	text.revision, err = ledger.Get(ctx, l.Store, name, &text.list)
	text.list = slices.DeleteFunc(text.list, func(p ledgerPosition) bool {
		return p.Stream == nil || len(p.History) == 0 || !hasSameIDs(p.Stream.ServerIDs, l.stream.ServerIDs) && p.isOfOtherMachine(ctx, l.Target)
	})
	return text, err
}

// positionsIn returns the positions of a text. They get the address at which the run has found their ledger, because a target
// may move. useStoredSpelling does that for files.
func (l *positionLedger) positionsIn(text positionText) (list []checkpoint.Position) {
	for _, p := range text.list {
		p.Stream = new(*p.Stream)
		p.Stream.LedgerText = text.name
		if l.stream.TargetFile == "" {
			p.Stream.Target.Servers = l.stream.Target.Servers
		}
		list = append(list, p.Position)
	}
	return list
}

// put stores a position in a text that read has returned. It may return ledger.ErrChanged.
func (l *positionLedger) put(ctx context.Context, text positionText, position checkpoint.Position) error {
	local, err := localSourceOf(ctx, l.Target)
	if err != nil {
		return err
	}
	p := ledgerPosition{Position: position, localSource: local}
	p.Stream, p.Table = new(*p.Stream), l.Spec.TableName()
	p.Stream.LedgerText = text.name
	if p.KnownRows != nil && p.KnownRows.HasHiddenValues {
		p.KnownRows = p.KnownRows.WithoutDigests()
	}
	var old ledgerPosition
	if at := slices.IndexFunc(text.list, func(other ledgerPosition) bool { return isSamePosition(other.Position, p.Position) }); at >= 0 {
		old = text.list[at]
		text.list = slices.Delete(text.list, at, at+1)
	}
	if reflect.DeepEqual(old, p) {
		return nil
	}
	if entry := l.entryOf(p); old.Stream == nil || !reflect.DeepEqual(l.entryOf(old), entry) {
		if err := l.list(ctx, entry); err != nil { // first, so that each stored position can be found
			return err
		}
	}
	list := append(text.list, p)
	limitKnownRows(list)
	return ledger.Put(ctx, l.Store, text.name, list[max(0, len(list)-maxLedgerPositions):], text.revision)
}

// isSamePosition reports whether both are states of one position of a job.
func isSamePosition(a, b checkpoint.Position) bool {
	if a.Stream == nil || b.Stream == nil || a.Stream.Key() != b.Stream.Key() {
		return false
	}
	return a.Stream.SourceKey == "" || b.Stream.SourceKey == "" || job.ID(a.Stream.SourceKey) == job.ID(b.Stream.SourceKey)
}

// withLedgers returns the positions of a state folder, joined with those of a ledger.
func withLedgers(ctx context.Context, kept, inLedger []checkpoint.Position) []checkpoint.Position {
	all := slices.Clone(kept)
	for _, p := range inLedger {
		if at := slices.IndexFunc(all, func(other checkpoint.Position) bool { return isSamePosition(other, p) }); at >= 0 {
			all[at] = newerOf(ctx, p, all[at])
		} else {
			all = append(all, p)
		}
	}
	return all
}

// newerOf chooses between two states of a position. A clone of a target has its own ledger, so what the state folder knows of
// another server says nothing about this one.
func newerOf(ctx context.Context, inLedger, kept checkpoint.Position) checkpoint.Position {
	if len(kept.History) == 0 && (kept.Recorded || kept.Location == "") {
		return inLedger
	}
	if len(kept.History) == 0 { // a run that keeps no history has moved it
		return kept
	}
	isOfOtherServer := kept.Stream.TargetFile == "" && !sameTargetServer(ctx, kept.Stream.Target, inLedger.Stream.Target)
	if isOfOtherServer || isAhead(inLedger.History, kept.History) {
		return inLedger
	}
	kept.Stream = new(*kept.Stream)
	kept.Stream.LedgerText = inLedger.Stream.LedgerText
	if hasRun(inLedger.History, kept.History[len(kept.History)-1]) { // only the state folder has digests of hidden values
		kept.Accepted, kept.KnownRows = cmp.Or(inLedger.Accepted, kept.Accepted), cmp.Or(kept.KnownRows, inLedger.KnownRows)
	}
	return kept
}

// isAhead reports whether a history of the ledger has gone on from a kept one. Of two that have parted, the one with the later
// end counts. One without a common run counts if it has begun after the kept one, as in an emptied target.
func isAhead(inLedger, kept []job.Increment) bool {
	newest, newestKept := inLedger[len(inLedger)-1], kept[len(kept)-1]
	if hasRun(kept, newest) {
		return false
	}
	areRelated := slices.ContainsFunc(kept, func(n job.Increment) bool { return hasRun(inLedger, n) })
	hasBegunAnew := inLedger[0].Kind != job.EarlierRuns && inLedger[0].Planned.After(newestKept.Planned)
	return hasBegunAnew || hasRun(inLedger, newestKept) || areRelated && newest.Planned.After(newestKept.Planned)
}

func hasRun(history []job.Increment, run job.Increment) bool {
	return isKnown([]checkpoint.Position{{History: history}}, checkpoint.TargetPosition{Run: run.Run, Planned: run.Planned})
}
