package increment

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// Options name the job whose position is looked for.
type Options struct {
	// Spec is the job, Run the run id.
	Spec *job.Spec
	Run  string
	// Registry finds the plugins.
	Registry *plugins.Registry
	// Root holds the positions. OnCluster says that it is the staging folder, for hints.
	Root      checkpoint.Root
	OnCluster bool
	// ShowsHidden allows messages with the values of a column that a transform hides.
	ShowsHidden bool
	// Servers and Log may be nil.
	Servers *tablesync.Servers
	Log     *slog.Logger
}

// ErrNotIncremental is the error for a job without positions.
var ErrNotIncremental = fault.Fatal(plugins.ReasonConfig, "", "the job is not incremental: its reader has no increColumn")

// search looks for the position of a job among those that are stored.
type search struct {
	Options
	*StartPoint
	// reader is that of the job. comparer and ranges ask it; they are nil if it lacks that interface.
	reader   plugins.Reader
	comparer plugins.IncrementComparer
	ranges   plugins.RangeReader
	starts   map[string]watermarks // values of startLocation as locations
	// positions are those of this source, and jobPositions those of all sources of the job.
	positions, jobPositions []checkpoint.Position
	// recent has the recent loads of the ledger, by their run ids.
	recent map[string]ledger.Load
	// rolledBack has the loads that a rollback of the target has undone.
	rolledBack jobledger.LostLoads
	// part is the partition or the folder of this run in that ledger.
	part string
	// otherEntries say where the ledger has the positions of other jobs and tables for this source.
	otherEntries []indexEntry
	// isInLedger says that the ledger of the target keeps the positions of the job.
	isInLedger bool
	// isStored says that the start is decided, and stored in its position.
	isStored bool
	old      *checkpoint.Position // a position whose stream has stayed unknown
}

// FindStart finds the position that the next run of an incremental job continues after. It changes nothing. It returns nil
// for a job that is not incremental, and an error with ReasonPosition if it cannot decide.
func FindStart(ctx context.Context, o Options) (_ *StartPoint, err error) {
	s, err := newSearch(ctx, o, true)
	if err == nil && s == nil && o.Spec.Range != nil {
		return nil, fmt.Errorf("--from, --until: %w", ErrNotIncremental)
	}
	if err != nil || s == nil {
		return nil, err
	}
	defer job.Close("reader", s.reader, &err)
	defer func() { err = s.hideValues(err) }()
	if o.Spec.Range != nil && (s.Stream == nil || s.ranges == nil) {
		return nil, fault.Fatal(plugins.ReasonConfig, "", "--from, --until: plugin %s cannot read a range", o.Spec.Reader.Plugin)
	}
	if s.Stream == nil {
		p, err := s.Root.StreamPosition(ctx, o.Spec.Name, s.SourceKey, nil)
		s.Location, s.setBy = p.Location, p.Run
		return s.StartPoint, err
	}
	s.refuseKind = s.kindRefusal
	s.jobArguments = s.Spec.ShortArguments() + " " + s.placeOptions()
	if err := s.useStoredSpelling(ctx); err != nil {
		return nil, err
	}
	refusal := s.findPosition(ctx)
	if refusal != nil && (plugins.ReasonOf(refusal) != plugins.ReasonPosition || s.Stream.Source.Name != "") {
		return nil, refusal
	}
	if refusal == nil {
		if err := s.refuseTwins(ctx); err != nil {
			return nil, err
		}
	}
	if err := s.chooseRange(ctx, refusal); err != nil {
		return s.StartPoint, err
	}
	if err := s.checkUnrecorded(ctx); err != nil {
		return s.StartPoint, err
	}
	return s.StartPoint, s.atEachAddress(ctx, s.positions, func() error { return s.checkRecord(ctx) })
}

// newSearch reads the positions of a job. It returns nil if the job is not incremental. The caller closes
// the reader. Without isForRun it goes on if the target does not answer.
func newSearch(ctx context.Context, o Options, isForRun bool) (*search, error) {
	s, err := identify(ctx, o, o.Spec)
	if s == nil {
		return nil, err
	}
	if s.Stream != nil {
		s.identifyServers(ctx)
	}
	if err := s.readLedger(ctx, isForRun); err != nil && isForRun {
		return nil, errors.Join(err, s.reader.Close())
	}
	if err := s.readPositions(ctx); err != nil {
		return nil, errors.Join(err, s.reader.Close())
	}
	s.found = fingerprint(s.positions)
	s.noteZone()
	return s, nil
}

func searchOf(o Options, start *StartPoint, reader plugins.Reader) *search {
	s := &search{Options: o, StartPoint: start, reader: reader, starts: map[string]watermarks{}}
	s.Root = o.Root.Of(o.Spec)
	s.Log = cmp.Or(o.Log, slog.New(slog.DiscardHandler))
	can := abilities.OfReader(reader)
	if comparer := can.IncrementComparer; comparer != nil {
		s.comparer = filteredComparer{comparer, reader, o.Spec.Filter()}
	}
	if ranges := can.RangeReader; ranges != nil {
		s.ranges = filteredRanges{ranges}
	}
	return s
}

// findPosition chooses the position of a stream.
func (s *search) findPosition(ctx context.Context) error {
	if err := s.findUnknownStream(ctx); err != nil {
		return err
	}
	if s.Stream.Source.Name == "" {
		all, err := s.overlapping(ctx)
		if err != nil {
			return err
		}
		return s.findByStream(ctx, all)
	}
	if err := s.findByName(ctx); err != nil {
		return err
	}
	return s.followName()
}

// identify returns a search that knows what the runs of spec read and write, but no positions. It returns nil
// if the job is not incremental. The caller closes the reader.
func identify(ctx context.Context, o Options, spec *job.Spec) (*search, error) {
	reader, err := spec.NewReader(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return nil, err
	}
	incremental := abilities.OfReader(reader).IncrementalReader
	if incremental == nil || incremental.Grows() == "" {
		return nil, reader.Close()
	}
	s := searchOf(o, &StartPoint{SourceKey: incremental.Grows()}, reader)
	if s.comparer == nil {
		return s, nil
	}
	s.Stream = &job.Stream{Source: s.comparer.Stream(), Writer: spec.Writer.Plugin}
	err = spec.WithWriter(s.Registry, o.Run, s.Log, func(writer plugins.Writer) (err error) {
		s.Stream.Target, err = targetOf(ctx, writer)
		s.Stream.TargetFile = fileOf(writer, s.Stream.Target)
		s.removal, s.writesFolder = plugins.RemovalOf(writer), writesFolder(writer)
		s.delivery = plugins.DeliveryOf(writer)
		return err
	})
	if err != nil {
		return nil, errors.Join(err, reader.Close())
	}
	s.Stream.ID = cmp.Or(s.Stream.Source.Name, generatedID(*s.Stream))
	s.Stream.SourceKey = s.SourceKey
	return s, nil
}

// writesFolder reports whether targetOf names a folder.
func writesFolder(w plugins.Writer) bool {
	info := plugins.TargetInfoOf(w)
	return info.Folder != nil && info.Target.Name == ""
}

func targetOf(ctx context.Context, w plugins.Writer) (plugins.Target, error) {
	info := plugins.TargetInfoOf(w)
	if !writesFolder(w) {
		return info.Target, nil
	}
	place, err := info.Folder(ctx)
	if err != nil {
		return plugins.Target{}, fmt.Errorf("find the target: %w", err)
	}
	at, err := fsys.Parse(place)
	if err != nil || at.Authority == "" {
		return plugins.Target{Name: place}, err
	}
	return plugins.Target{Servers: []string{at.Authority}, Name: at.Name}, nil
}

// generatedID returns the name of a position if the job does not give one.
func generatedID(s job.Stream) string {
	s.Source.Start, s.Source.Inclusive, s.Source.Reread, s.TargetFile = nil, false, "", "" // they do not tell positions apart
	text, err := json.Marshal(s)
	if err != nil {
		panic(err) // strings always marshal
	}
	sum := sha256.Sum256(text)
	return "auto-" + hex.EncodeToString(sum[:4])
}

// NewestValue returns the newest value that an incremental run from start would read.
func NewestValue(ctx context.Context, o Options, start *StartPoint) (until string, err error) {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, start.NewPlan(o.Run), o.Log)
	if err != nil {
		return "", err
	}
	defer job.Close("reader", reader, &err)
	if inc := abilities.OfReader(reader).IncrementalReader; inc != nil {
		until, _, err = inc.Until(ctx)
	}
	return until, start.HideRefusal(o.Spec, err)
}

// otherTarget reports whether a stream certainly has another target than this run.
func (s *search) otherTarget(was *job.Stream) bool {
	if s.isTable() {
		return s.differsBeyondDigits(was)
	}
	return s.differsInPattern(was, was.Target.Name, s.Stream.Target.Name, namePattern)
}

// differsInPattern compares a name of the target of a stream with that of this run, by their patterns.
func (s *search) differsInPattern(was *job.Stream, a, b string, patternOf func(string) string) bool {
	if s.writesFolder { // a folder is the same for every plugin, and its case matters
		return s.differBeyondDays(a, b, func(a, b string) bool { return patternOf(a) != patternOf(b) })
	}
	return was.Writer != s.Stream.Writer || s.differBeyondDays(a, b, func(a, b string) bool { return !strings.EqualFold(patternOf(a), patternOf(b)) })
}

// samePlaces reports whether a position certainly has the servers, scopes and target of this run.
func (s *search) samePlaces(ctx context.Context, p checkpoint.Position) (same bool, err error) {
	was, is := p.Stream, s.Stream
	if !s.sameServers(ctx, was) {
		return false, nil
	}
	if otherScope(was.Source.Scope, is.Source.Scope) || otherScope(was.Target.Scope, is.Target.Scope) ||
		!s.sameTarget(ctx, p, was.Target.Name, is.Target.Name) {
		return false, nil
	}
	if was.Target.Partition == "" && is.Target.Partition != "" && p.Run != "" {
		if was.Target.Partition, err = s.partitionOf(ctx, p.Run); err != nil {
			return false, err
		}
	}
	return was.Target.Partition == "" || s.sameTarget(ctx, p, was.Target.Partition, is.Target.Partition), nil
}

// sameTarget is sameButForTimes for the run that set p and this one. It reads the plan of that
// run only if its time decides.
func (s *search) sameTarget(ctx context.Context, p checkpoint.Position, was, is string) bool {
	if was == is {
		return true
	}
	usualWas, usualIs := s.respellBoth(p, was, is)
	if s.isTable() {
		return sameButForDays(was, is, s.Spec.Variables) || sameButForDays(usualWas, usualIs, s.Spec.Variables)
	}
	now := time.Now()
	if same := sameButForTimes(was, is, time.Time{}, now) || sameButForTimes(usualWas, usualIs, time.Time{}, now); same || p.Run == "" {
		return same
	}
	earlier, err := s.Root.Run(p.Run).Plan(ctx)
	if err != nil {
		s.Log.Debug("the time of an earlier run is unknown", "run", p.Run, "err", err)
		return false
	}
	return sameButForTimes(was, is, earlier.Created, now)
}

// otherScope reports whether a stored scope is known and differs.
func otherScope(was, is string) bool { return was != "" && was != is }

func sameTargetServer(ctx context.Context, a, b plugins.Target) bool {
	return len(a.Servers) == 0 || len(b.Servers) == 0 || sqlconn.SameServer(ctx, a.Servers, b.Servers)
}

// sameServers reports whether a stream has the source and target servers of this run.
func (s *search) sameServers(ctx context.Context, was *job.Stream) bool {
	return sameTargetServer(ctx, was.Target, s.Stream.Target) && s.hasServersOf(ctx, was)
}
