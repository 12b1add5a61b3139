package increment

import (
	"context"
	"errors"
	"reflect"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/plugins"
)

// The ledger of the target has the positions of a job, with their histories. The state folder is a cache of them:
//
//	before a run looks for its start   it fetches the positions that other state folders have moved
//	its commit                         moves the position in the state folder, and then in the ledger by compare-and-set
//
// So all other rules of this package need only the state folder.

// maxLedgerPositions limits the positions of one job in a ledger. A job whose condition selects one day adds one each day.
const maxLedgerPositions = 100

// ledgerPosition is one position in a ledger.
type ledgerPosition struct {
	checkpoint.Position
	// Accepted is the content of the position's checkpoint.StoredPositionFile; nil if it has none.
	Accepted *checkpoint.StoredPosition `json:"accepted,omitempty"`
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

// ledgerPositions are those of one job and source.
type ledgerPositions struct {
	target    *jobledger.Target
	root      checkpoint.Root
	sourceKey string
	stream    *job.Stream // of the run
	name      string      // in the store

	// Set by read.
	list     []ledgerPosition
	revision int64
}

// sharesPosition is false for a job whose tool keeps no position in its target, and if the ledger would show a hidden value.
// DataX has no positions, so a job in its form that names one asks for those of weft, as an imported job of DataX-Web does.
func sharesPosition(spec *job.Spec, stream *job.Stream) bool {
	if stream == nil || spec.Hides(stream.Source.Column) {
		return false
	}
	return jobledger.SharesPositions(spec) || spec.Dialect == plugins.DialectDataX && stream.Source.Name != "" && !spec.HasPositionOfCall()
}

// positionsIn returns nil if the ledger keeps no positions of the job. t may be nil.
func positionsIn(t *jobledger.Target, sourceKey string, stream *job.Stream) *ledgerPositions {
	if t == nil || !t.IsInTarget || !sharesPosition(t.Spec, stream) {
		return nil
	}
	l := ledgerPositions{target: t, root: t.Root.Of(t.Spec), sourceKey: sourceKey, stream: stream}
	return l.begunAt(stream.FirstAddresses())
}

// begunAt returns the positions whose first run has read some servers. They are not read yet.
func (l *ledgerPositions) begunAt(servers [][]string) *ledgerPositions {
	return &ledgerPositions{target: l.target, root: l.root, sourceKey: l.sourceKey, stream: l.stream, name: "positions-" + l.digestWith(servers)}
}

// digestWith identifies the job with its source at some servers.
func (l *ledgerPositions) digestWith(servers [][]string) string {
	stream := *l.stream
	stream.Source.Servers = servers
	key := keyInTarget(l.target.Spec, l.sourceKey, &stream)
	return ledger.Digest(key.Job, key.Selection, l.target.Spec.TableName(), namePattern(stream.Target.Name))
}

func (l *ledgerPositions) read(ctx context.Context) (err error) {
	l.list = nil
	l.revision, err = ledger.Get(ctx, l.target.Store, l.name, &l.list)
	l.list = slices.DeleteFunc(l.list, func(p ledgerPosition) bool {
		return p.Stream == nil || len(p.History) == 0 || !hasSameIDs(p.Stream.ServerIDs, l.stream.ServerIDs) && p.isOfOtherMachine(ctx, l.target)
	})
	return err
}

func (l *ledgerPositions) cached(ctx context.Context, stream *job.Stream) (checkpoint.Position, error) {
	return l.root.StreamPosition(ctx, l.target.Spec.Name, l.sourceKey, stream)
}

func (l *ledgerPositions) acceptedFile(stream *job.Stream) checkpoint.StoredPositionFile {
	return l.root.StoredPositionFile(l.target.Spec.Name, l.sourceKey, stream)
}

// isAhead reports whether a history of the ledger has gone on from a cached one. Of two that have parted, the one with the later
// end counts. One without a common run counts if it has begun after the cached one, as in an emptied target.
func isAhead(inLedger, cached []job.Increment) bool {
	if len(cached) == 0 {
		return true
	}
	newest, newestCached := inLedger[len(inLedger)-1], cached[len(cached)-1]
	if hasRun(cached, newest) {
		return false
	}
	areRelated := slices.ContainsFunc(cached, func(n job.Increment) bool { return hasRun(inLedger, n) })
	hasBegunAnew := inLedger[0].Kind != job.EarlierRuns && inLedger[0].Planned.After(newestCached.Planned)
	return hasBegunAnew || hasRun(inLedger, newestCached) || areRelated && newest.Planned.After(newestCached.Planned)
}

func hasRun(history []job.Increment, run job.Increment) bool {
	return isKnown([]checkpoint.Position{{History: history}}, checkpoint.TargetPosition{Run: run.Run, Planned: run.Planned})
}

// fetch copies the positions that are ahead into the state folder. The entry of the target's own plan does not count in the
// cache unless the ledger has it too.
func (l *ledgerPositions) fetch(ctx context.Context) error {
	for _, p := range l.list {
		cached, err := l.cached(ctx, p.Stream)
		if err != nil {
			return err
		}
		if cached.Location != "" && !cached.Recorded { // a run that keeps no history has moved it
			continue
		}
		if plan := l.target.Plan; plan != nil {
			cached.History = slices.DeleteFunc(cached.History, func(n job.Increment) bool {
				return n.Run == plan.Run && n.Planned.Equal(plan.Created) && !hasRun(p.History, n)
			})
		}
		if !isAhead(p.History, cached.History) {
			if err := l.followTarget(ctx, p, cached); err != nil {
				return err
			}
			continue
		}
		if p.Accepted != nil {
			err = l.acceptedFile(p.Stream).Write(ctx, *p.Accepted)
		} else {
			err = l.acceptedFile(p.Stream).Remove(ctx)
		}
		if err != nil {
			return err
		}
		if err := l.root.SetPosition(ctx, l.target.Spec.Name, l.sourceKey, l.atThisTarget(p.Position)); err != nil {
			return err
		}
	}
	return nil
}

// publish stores the cached position of the run in the ledger that read has seen. It may return ledger.ErrChanged.
func (l *ledgerPositions) publish(ctx context.Context) (err error) {
	stream := l.stream
	var p ledgerPosition
	if p.Position, err = l.cached(ctx, stream); err != nil || len(p.History) == 0 {
		return err
	}
	if p.KnownRows != nil && p.KnownRows.HasHiddenValues {
		p.KnownRows = p.KnownRows.WithoutDigests()
	}
	if p.Accepted, err = l.acceptedFile(stream).Read(ctx); err != nil {
		return err
	}
	if p.localSource, err = localSourceOf(ctx, l.target); err != nil {
		return err
	}
	if err := l.noteAddress(ctx, p.localSource); err != nil { // first, so that each stored position can be found
		return err
	}
	if slices.ContainsFunc(l.list, func(old ledgerPosition) bool { return reflect.DeepEqual(old, p) }) {
		return nil
	}
	list := append(slices.DeleteFunc(l.list, func(old ledgerPosition) bool { return job.ID(old.Stream.ID) == job.ID(stream.ID) }), p)
	limitKnownRows(list)
	return ledger.Put(ctx, l.target.Store, l.name, list[max(0, len(list)-maxLedgerPositions):], l.revision)
}

// Fetch brings the cached positions of a planned run up to date. t may be nil.
func Fetch(ctx context.Context, t *jobledger.Target) error {
	if t == nil {
		return nil
	}
	l := positionsIn(t, t.Plan.SourceKey, t.Plan.Stream)
	if l == nil {
		return nil
	}
	if err := l.read(ctx); err != nil {
		return err
	}
	return l.fetch(ctx)
}

// MoveInLedger calls move, which changes the position of a planned run in the state folder, and stores the result in the
// ledger. If another machine was faster, it calls move again with the position of that machine.
func MoveInLedger(ctx context.Context, t *jobledger.Target, move func(context.Context) error) error {
	l := positionsIn(t, t.Plan.SourceKey, t.Plan.Stream)
	if l == nil {
		return move(ctx)
	}
	for {
		if err := l.read(ctx); err != nil {
			return err
		}
		if err := l.fetch(ctx); err != nil {
			return err
		}
		if err := move(ctx); err != nil {
			return err
		}
		if err := l.publish(ctx); !errors.Is(err, ledger.ErrChanged) {
			return err
		}
	}
}

// withLedger calls use with the positions in the ledger, if it keeps those of the job. They are not read yet.
func (start *StartPoint) withLedger(ctx context.Context, o Options, use func(*ledgerPositions) error) error {
	if !sharesPosition(o.Spec, start.Stream) {
		return nil
	}
	return jobledger.With(ctx, jobledger.Options{Spec: o.Spec, Registry: o.Registry, Run: o.Run, Root: o.Root, Log: o.Log}, func(t *jobledger.Target) error {
		l := positionsIn(t, start.SourceKey, start.Stream)
		if l == nil {
			return nil
		}
		return use(l)
	})
}

// fetchAllPositions precedes the search. It also fetches the positions that have begun at another address of the source.
func (s *search) fetchAllPositions(ctx context.Context, isForRun bool) error {
	if s.Stream == nil {
		return nil
	}
	s.identifyServers(ctx)
	return s.withLedger(ctx, s.Options, func(own *ledgerPositions) error {
		s.isInLedger = true
		s.identifyTarget(ctx, own.target)
		all, err := s.findFirstServers(ctx, own)
		if err != nil {
			return err
		}
		for _, servers := range all {
			if err := s.fetchPositions(ctx, own.begunAt(servers), isForRun); err != nil {
				return err
			}
		}
		return nil
	})
}

// fetchPositions leaves the positions out if the state folder has none, and the target has been emptied.
func (s *search) fetchPositions(ctx context.Context, l *ledgerPositions, isForRun bool) error {
	if err := l.read(ctx); err != nil || len(l.list) == 0 {
		return err
	}
	head, err := l.target.Read(ctx)
	if err != nil {
		return err
	}
	s.part = l.target.Part
	s.recent = map[string]ledger.Load{}
	for _, load := range head.Loads {
		s.recent[load.Run] = load
	}
	if !isForRun {
		return l.fetch(ctx)
	}
	if s.rolledBack, err = l.target.RolledBack(ctx, head.Loads); err != nil {
		return err
	}
	beginsAnew, err := s.beginsAnew(ctx, l, head)
	if beginsAnew || err != nil {
		s.void = append(s.void, voidPositions{l.name, l.revision})
		return err
	}
	return l.fetch(ctx)
}

// beginsAnew reports whether the user has removed both the state folder and the rows.
func (s *search) beginsAnew(ctx context.Context, l *ledgerPositions, head *ledger.Head) (bool, error) {
	cached, err := s.Root.Positions(ctx, s.Spec.Name, s.SourceKey)
	if err != nil || slices.ContainsFunc(cached, func(p checkpoint.Position) bool { return len(p.History) > 0 }) {
		return false, err
	}
	var hadRows, hasOtherTargets, isGone bool
	for _, p := range l.list {
		newest := p.History[len(p.History)-1]
		if newest.Kind == job.SetByHand || s.recent[newest.Run].State == ledger.Committing {
			return false, nil
		}
		for _, n := range p.History {
			hadRows = hadRows || n.Rows > 0
			hasOtherTargets = hasOtherTargets || n.Rows > 0 && fullName(n.Target) != fullName(s.Stream.Target)
		}
	}
	isDrained := s.Stream.Source.Reread == plugins.RereadNothing || s.Spec.Writer.Has("postSql") // an empty target is usual then
	switch {
	case !hadRows || isDrained || isDrainedBy(l.target.AnswerIn(head, question.EmptiedTarget.About(""))):
		return false, nil
	case !hasOtherTargets:
		isGone, err = l.target.IsEmpty(ctx)
	case l.target.IsRemoved != nil:
		isGone, err = l.target.IsRemoved(ctx)
	}
	if !isGone || err != nil {
		return false, err
	}
	hasOldFiles, err := s.findsOldFiles(ctx)
	return !hasOldFiles && err == nil, err
}

// findsOldFiles reports whether a target without rows refuses the run for the files of a dropped table. They may come back.
func (s *search) findsOldFiles(ctx context.Context) (isFound bool, _ error) {
	err := s.Spec.WithWriter(s.Registry, s.Run, s.Log, func(w plugins.Writer) error {
		if checker := abilities.OfWriter(w).Checker; checker != nil {
			isFound = slices.ContainsFunc(checker.Check(ctx), func(f plugins.Finding) bool {
				return f.Severity == plugins.Fail && f.Reason == plugins.ReasonExists
			})
		}
		return nil
	})
	return isFound, err
}

// voidPositions names an entry of the ledger whose rows are gone.
type voidPositions struct {
	name     string
	revision int64
}

// forgetVoidPositions removes the positions that fetchPositions has left out. They would count again once the target has rows.
func (start *StartPoint) forgetVoidPositions(ctx context.Context, o Options) error {
	if len(start.void) == 0 {
		return nil
	}
	return start.withLedger(ctx, o, func(l *ledgerPositions) error {
		for _, void := range start.void {
			err := ledger.Put(ctx, l.target.Store, void.name, []ledgerPosition{}, void.revision)
			if err != nil && !errors.Is(err, ledger.ErrChanged) { // the run fetches the newer positions before it writes
				return err
			}
		}
		return nil
	})
}

// publishSetPosition lets other machines see a position that an operator has set.
func (s *search) publishSetPosition(ctx context.Context) {
	err := s.withLedger(ctx, s.Options, func(l *ledgerPositions) error {
		if err := l.read(ctx); err != nil {
			return err
		}
		return l.publish(ctx)
	})
	if err != nil && !errors.Is(err, ledger.ErrNotPrepared) { // a position can be set while the target is down
		s.Log.Warn("only this state folder has the new position until its next run: " + err.Error())
	}
}
