package increment

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"path"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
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
	// Log may be nil.
	Log *slog.Logger
}

func closing(r plugins.Reader, err error) error {
	if cerr := r.Close(); err == nil && cerr != nil {
		return fmt.Errorf("close reader: %w", cerr)
	}
	return err
}

func fatal(reason plugins.Reason, format string, args ...any) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: reason, Err: fmt.Errorf(format, args...)}
}

// Seen are the positions of a job at one time. It changes when one of them does.
type Seen string

// Positions returns the present positions of a job.
func Positions(ctx context.Context, root checkpoint.Root, name, grows string) (Seen, error) {
	list, err := root.Positions(ctx, name, grows)
	return seen(list), err
}

func seen(list []checkpoint.Position) Seen {
	var b strings.Builder
	for _, p := range list {
		id := ""
		if p.Stream != nil {
			id = p.Stream.ID
		}
		fmt.Fprintf(&b, "%q %q %q %d\n", id, p.Location, p.Run, p.Newest())
	}
	return Seen(b.String())
}

// FindStart finds the position that the next run of an incremental job continues after, and
// changes nothing. It returns nil for a job that is not incremental, and an error with
// ReasonPosition if it cannot decide.
func FindStart(ctx context.Context, o Options) (b *StartPoint, err error) {
	s, err := newSearch(ctx, o)
	if err == nil && s == nil && o.Spec.Range != nil {
		return nil, fmt.Errorf("--from, --until: %w", ErrNotIncremental)
	}
	if err != nil || s == nil {
		return nil, err
	}
	defer func() { err = closing(s.source, err) }()
	if o.Spec.Range != nil && (s.Stream == nil || s.locator == nil) {
		return nil, fatal(plugins.ReasonConfig, "--from, --until: plugin %s cannot read a range", o.Spec.Reader.Plugin)
	}
	if s.Stream == nil {
		p, err := o.Root.Position(ctx, o.Spec.Name, s.Grows)
		s.Location, s.By = p.Location, p.Run
		return s.StartPoint, err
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
	return s.StartPoint, s.chooseRange(ctx, refusal)
}

// newSearch reads the positions of a job. It returns nil if the job is not incremental. The caller closes
// the source.
func newSearch(ctx context.Context, o Options) (*search, error) {
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	b, reader, err := identify(ctx, o, o.Spec)
	if err != nil || b == nil {
		return nil, err
	}
	s := searchOf(o, b, reader)
	if s.list, err = o.Root.Positions(ctx, o.Spec.Name, b.Grows); err != nil {
		return nil, closing(reader, err)
	}
	b.Seen = seen(s.list)
	return s, nil
}

func searchOf(o Options, b *StartPoint, reader plugins.Reader) *search {
	s := &search{Options: o, StartPoint: b, source: reader, starts: map[string]ends{}}
	s.reader, _ = plugins.As[plugins.IncrementComparer](reader)
	s.locator, _ = plugins.As[plugins.RangeReader](reader)
	return s
}

// findPosition chooses the position of a stream.
func (s *search) findPosition(ctx context.Context) error {
	if err := s.adoptOld(ctx); err != nil {
		return err
	}
	if s.Stream.Source.Name == "" {
		return s.unnamed(ctx)
	}
	if err := s.named(ctx); err != nil {
		return err
	}
	return s.followName(ctx)
}

// identify returns what the runs of a job read and write. The reader is nil if the job is not
// incremental.
func identify(ctx context.Context, o Options, spec *job.Spec) (*StartPoint, plugins.Reader, error) {
	reader, err := spec.NewReader(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return nil, nil, err
	}
	incremental, ok := plugins.As[plugins.IncrementalReader](reader)
	if !ok || incremental.Grows() == "" {
		return nil, nil, reader.Close()
	}
	b := &StartPoint{Grows: incremental.Grows()}
	follower, ok := plugins.As[plugins.IncrementComparer](reader)
	if !ok {
		return b, reader, nil
	}
	b.Stream = &job.Stream{Source: follower.Stream(), Writer: spec.Writer.Plugin}
	writer, err := spec.NewWriter(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return nil, nil, closing(reader, err)
	}
	b.Stream.Target, err = targetOf(ctx, writer)
	b.Removal = plugins.RemovalOf(writer)
	if reporter, ok := plugins.As[plugins.GuaranteeReporter](writer); ok {
		level, _ := reporter.Guarantee()
		b.writesByKey = level == plugins.EffectivelyOnce
	}
	if cerr := writer.Close(); err == nil && cerr != nil {
		err = fmt.Errorf("close writer: %w", cerr)
	}
	if err != nil {
		return nil, nil, closing(reader, err)
	}
	b.Stream.ID = cmp.Or(b.Stream.Source.Name, nameOf(*b.Stream))
	b.Stream.Grows = b.Grows
	return b, reader, nil
}

func targetOf(ctx context.Context, w plugins.Writer) (plugins.Target, error) {
	if w, ok := plugins.As[plugins.TargetNamer](w); ok {
		return w.WritesTo(), nil
	}
	if w, ok := plugins.As[plugins.FileWriter](w); ok {
		place, err := w.Place(ctx)
		if err != nil {
			return plugins.Target{}, fmt.Errorf("find the target: %w", err)
		}
		at, err := fsys.Parse(place)
		if err != nil || at.Authority == "" {
			return plugins.Target{Name: place}, err
		}
		return plugins.Target{Servers: []string{at.Authority}, Name: at.Name}, nil
	}
	return plugins.Target{}, nil
}

// nameOf returns the name of a position if the job does not give one.
func nameOf(s job.Stream) string {
	s.Source.Start, s.Source.Inclusive, s.Source.Reread = nil, false, "" // they do not tell positions apart
	text, err := json.Marshal(s)
	if err != nil {
		panic(err) // strings always marshal
	}
	sum := sha256.Sum256(text)
	return "auto-" + hex.EncodeToString(sum[:4])
}

// search looks for the position of a job among those that are stored.
type search struct {
	Options
	*StartPoint
	// source is the job's reader. reader and locator are the same value, or nil if it lacks that interface.
	source  plugins.Reader
	reader  plugins.IncrementComparer
	locator plugins.RangeReader
	starts  map[string]ends // values of startLocation as locations
	list    []checkpoint.Position
	old     *checkpoint.Position // set by weft 9dbf081, if it is unknown which rows were read
}

// maxSteps limits the history of a position whose condition changes every day. The first step
// and the newest ones are kept. One wider condition stands for the others.
const maxSteps = 40

// continueAfter chooses a stored position.
func (s *search) continueAfter(ctx context.Context, p checkpoint.Position, id string) {
	s.History, s.Stream.Overruled, s.Stream.Follows = s.historyOf(ctx, p, true), p.Stream.Overruled, p.Stream.Follows
	s.Location, s.By, s.Stream.ID, s.Stream.Shared = p.Location, p.Run, id, p.Stream.Shared
	s.Stream.Earlier, s.Stream.Dropped = p.Stream.Earlier, p.Stream.Dropped
	if was := p.Stream.Source; p.Location != "" && (was.Condition != s.Stream.Source.Condition || was.Query != s.Stream.Source.Query) {
		steps := append(slices.Clone(p.Stream.Earlier), job.Step{Source: was, Location: p.Location})
		if len(steps) > maxSteps {
			s.Stream.Dropped = new(s.oldSteps(p.Stream))
			steps = slices.Delete(steps, 1, 2)
		}
		s.Stream.Earlier = steps
	}
	s.Why = fmt.Sprintf("position %s: continues after %s", id, p.Location)
	if was, is := p.Stream.Source.Start, s.Stream.Source.Start; was != nil && is != nil && p.Location != "" && !slices.Contains([]string{"", *was, p.Location}, *is) {
		s.IgnoredStart = *is
		s.Why += fmt.Sprintf("; startLocation %s has no effect, because it is only for the first run", *is)
	}
	if p.Location == "" {
		s.Why = fmt.Sprintf("position %s: no run has succeeded yet; it reads all rows, or those from startLocation on", id)
	}
}

// oldSteps returns a stream with the rows of all steps of a full history, up to the second one that
// is kept.
func (s *search) oldSteps(full *job.Stream) plugins.Stream {
	widener, ok := plugins.As[plugins.ConditionWidener](s.reader)
	if !ok {
		return plugins.Stream{}
	}
	return widener.Widen(*cmp.Or(full.Dropped, &full.Earlier[0].Source), full.Earlier[1].Source)
}

// startAnew chooses a new position.
func (s *search) startAnew() {
	s.Why = fmt.Sprintf("position %s: it is new; the run reads all rows, or those from startLocation on", s.Stream.ID)
}

// adoptOld converts the position of weft 9dbf081, which does not say which rows were read.
// The folder of the run that set it does, unless it was cleaned.
func (s *search) adoptOld(ctx context.Context) (err error) {
	if len(s.list) == 0 || s.list[0].Stream != nil {
		return nil
	}
	old := s.list[0]
	s.list = s.list[1:]
	folder := s.Root.Run(old.Run)
	spec, err := folder.Spec(ctx)
	if err != nil {
		s.Log.Debug("what an earlier weft has read cannot be told", "run", old.Run, "err", err)
		s.old = &old
		return nil
	}
	b, reader, err := identify(ctx, s.Options, spec)
	if plugins.ClassOf(err) == plugins.Transient {
		return err
	}
	if err != nil || b == nil || b.Stream == nil { // this version refuses the job
		s.old = &old
		return nil
	}
	defer func() { err = closing(reader, err) }()
	old.Stream = b.Stream
	if made, err := folder.Plan(ctx); err != nil || made.StartLocation != "" {
		old.Stream.Shared = old.Location // otherwise it was the first run, and no other stream was read
	}
	// That run may have continued after a position that this version had set before.
	was := searchOf(s.Options, b, reader)
	for i, p := range s.list {
		steps, err := was.progressOf(ctx, tablePosition{Position: p, exact: true})
		if err != nil {
			return err
		}
		if p.Stream.ID == old.Stream.ID || slices.ContainsFunc(steps, func(p progress) bool { return p.last && !p.doubtful }) {
			was.continueAfter(ctx, p, p.Stream.ID)
			s.list = slices.Delete(s.list, i, i+1)
			break
		}
	}
	s.list, s.Adopted = append(s.list, old), &old
	return err
}

// named finds the position by its name in the job. If the job had no positionName before, it
// continues after the position that it had then.
func (s *search) named(ctx context.Context) error {
	for _, p := range s.list {
		if job.ID(p.Stream.ID) == job.ID(s.Stream.ID) {
			s.continueAfter(ctx, p, s.Stream.ID)
			return s.refuseOtherTarget(ctx, p)
		}
	}
	shared := s.shared()
	if s.old != nil && shared == nil {
		s.claimOld()
		return nil
	}
	was, err := s.withoutName(ctx)
	if err != nil {
		return err
	}
	if was != nil {
		was.Stream.ID, was.Stream.Source = s.Stream.ID, s.Stream.Source
		s.Location, s.By, s.Stream, s.History = was.Location, was.By, was.Stream, was.History
		s.Why = fmt.Sprintf("position %s: continues after %s, where the runs without this name ended", s.Stream.ID, s.Location)
		return nil
	}
	s.startAnew()
	if shared != nil {
		s.Why += fmt.Sprintf("; an earlier version of weft had moved rows up to %s, perhaps some of these rows", shared.Stream.Shared)
		s.Log.Warn(s.Why)
	}
	return nil
}

// withoutName returns where the run would start without its positionName, if the name is the only
// change of the job. It returns nil if the name begins a new position.
func (s *search) withoutName(ctx context.Context) (*StartPoint, error) {
	all, err := s.overlapping(ctx)
	if err != nil || !slices.ContainsFunc(all, func(p progress) bool { return !p.isNamed() && s.isSameJob(p) }) {
		return nil, err
	}
	stream := *s.Stream
	stream.Source.Name = ""
	trial := *s
	trial.StartPoint = &StartPoint{Grows: s.Grows, Stream: &stream}
	err = trial.choose(ctx, slices.DeleteFunc(slices.Clone(all), progress.isNamed))
	if plugins.ReasonOf(err) == plugins.ReasonPosition {
		return nil, nil
	}
	if err != nil || trial.Location == "" || trial.IgnoredStart != "" || s.countsAgain(ctx, trial.Location) {
		return nil, err
	}
	start := endsOf(trial.Location, s.Stream)
	if slices.ContainsFunc(all, func(p progress) bool { return p.isNamed() && s.isSameJob(p) && !start.exceeds(p.ends) }) {
		return nil, nil // the job has had another name since
	}
	return trial.StartPoint, nil
}

// isSameJob reports whether the last run of a position had the condition of this run, except for
// digits such as those of a date.
func (s *search) isSameJob(p progress) bool {
	shape := func(s plugins.Stream) []string {
		return strings.FieldsFunc(s.Query+"\n"+s.Condition, unicode.IsDigit)
	}
	return p.last && p.sameList && !p.doubtful && (p.relation == plugins.Same || slices.Equal(shape(p.Source), shape(s.Stream.Source)))
}

// shared returns a position that continued the one that weft 9dbf081 kept for all streams of
// a job; nil if there is none.
func (s *search) shared() *checkpoint.Position {
	for _, p := range s.list {
		if p.Stream.Shared != "" {
			return &p
		}
	}
	return nil
}

// countsAgain reports whether the source was emptied and counts from the beginning again since
// the position was set. The user then gives a name to get a new position.
func (s *search) countsAgain(ctx context.Context, location string) bool {
	_, err := NewestValue(ctx, s.Options, &StartPoint{Location: location})
	return plugins.ReasonOf(err) == plugins.ReasonPosition
}

// NewestValue returns the newest value that an incremental run from start would read.
func NewestValue(ctx context.Context, o Options, start *StartPoint) (until string, err error) {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, start.NewPlan(o.Run), o.Log)
	if err != nil {
		return "", err
	}
	defer func() { err = closing(reader, err) }()
	if inc, ok := plugins.As[plugins.IncrementalReader](reader); ok {
		until, _, err = inc.Until(ctx)
	}
	return until, err
}

// claimOld chooses the position of weft 9dbf081 although it is unknown which rows were read.
func (s *search) claimOld() {
	s.Location, s.By, s.Stream.Shared = s.old.Location, s.old.Run, s.old.Location
	s.History = []job.Increment{{Number: 1, Kind: job.EarlierRuns, Run: s.old.Run, Until: s.old.Location}}
	s.Why = fmt.Sprintf("position %s: continues after %s, where run %s of an earlier version of weft ended", s.Stream.ID, s.Location, s.old.Run)
}

// otherTarget reports whether a stream certainly has another target than this run.
func (s *search) otherTarget(was *job.Stream) bool {
	a, b := namePattern(was.Target.Name), namePattern(s.Stream.Target.Name)
	if strings.HasPrefix(b, "/") && !strings.Contains(path.Base(b), ".") || strings.Contains(b, "://") {
		return a != b // a folder is the same for every plugin, and its case matters
	}
	return was.Writer != s.Stream.Writer || !strings.EqualFold(a, b)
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
	now := time.Now()
	if same := sameButForTimes(was, is, time.Time{}, now); same || p.Run == "" {
		return same
	}
	earlier, err := s.Root.Run(p.Run).Plan(ctx)
	if err != nil {
		s.Log.Debug("the time of an earlier run is unknown", "run", p.Run, "err", err)
		return false
	}
	return sameButForTimes(was, is, earlier.Created, now)
}

// partitionOf returns the static partition that a run wrote, which earlier versions did not store
// in the position. It returns "" if the run folder was cleaned or this version refuses its job.
func (s *search) partitionOf(ctx context.Context, run string) (string, error) {
	var writer plugins.Writer
	spec, err := s.Root.Run(run).Spec(ctx)
	if err == nil {
		writer, err = spec.NewWriter(s.Registry, run, nil, s.Log)
	}
	if err != nil {
		s.Log.Debug("the partition of an earlier run is unknown", "run", run, "err", err)
		return "", nil
	}
	target, err := targetOf(ctx, writer)
	return target.Partition, cmp.Or(err, writer.Close())
}

// otherScope reports whether a stored scope is known and differs.
func otherScope(was, is string) bool { return was != "" && was != is }

func sameTargetServer(ctx context.Context, a, b plugins.Target) bool {
	return len(a.Servers) == 0 || len(b.Servers) == 0 || sqlconn.SameServer(ctx, a.Servers, b.Servers)
}

// sameServers reports whether a stream has the source and target servers of this run.
func (s *search) sameServers(ctx context.Context, was *job.Stream) bool {
	a, b := was.Source.Servers, s.Stream.Source.Servers
	if len(a) != len(b) || !sameTargetServer(ctx, was.Target, s.Stream.Target) {
		return false
	}
	for i := range a {
		if !sqlconn.SameServer(ctx, a[i], b[i]) {
			return false
		}
	}
	return true
}

// decideHint says how to answer the doubt about a position that is at a location.
func (s *search) decideHint(location string) string {
	return fmt.Sprintf("nothing was changed; if the target has the rows of this run up to %s, %s continues there. If it has none of them, %s reads them all. "+
		`Runs with the same "positionName" share a position, and a variable in it gives each of its values one`, location, s.setCommand(location), s.resetCommand())
}

// undecided returns the error for a run whose position is not clear.
func (s *search) undecided(hint, format string, args ...any) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPosition, Op: "find the position of job " + s.Spec.Name, Hint: hint, Err: fmt.Errorf(format, args...)}
}

// refuse returns the error for a run of which a step may have moved only some rows.
func (s *search) refuse(step progress) error {
	p := step.position
	if !step.last || !step.sameList && !s.hasOneServer() { // no name continues after it
		was := *p.Stream
		was.Source = step.Source
		return s.undecided(s.decideHint(step.ends.location()),
			"earlier runs have read %s up to %s; this run reads %s: rows could be lost or moved twice", differences(&was, s.Stream), step.Location, differences(s.Stream, &was))
	}
	return s.undecided(s.decideHint(step.ends.location()),
		"position %s is at %s for %s; this run reads %s: rows could be lost or moved twice", p.Stream.ID, p.Location, differences(p.Stream, s.Stream), differences(s.Stream, p.Stream))
}

func (s *search) refuseShared(p checkpoint.Position) error {
	return s.undecided(s.decideHint(p.Stream.Shared),
		"an earlier version of weft had one position for all runs of the job, %s; it is not known whether it has moved the rows of this run (%s) up to there", p.Stream.Shared, differences(s.Stream, p.Stream))
}

// differences describes the differences between s and other, with the values of s.
func differences(s, other *job.Stream) string {
	var parts []string
	add := func(what, text, otherText string) {
		if text != otherText {
			parts = append(parts, what+" "+cmp.Or(text, "(none)"))
		}
	}
	if s.Grows != "" && other.Grows != "" {
		add("column", s.Grows, other.Grows)
	}
	add("positionName", s.Source.Name, other.Source.Name)
	add("condition", s.Source.Condition, other.Source.Condition)
	add("query", s.Source.Query, other.Source.Query)
	add("server", fmt.Sprint(s.Source.Servers), fmt.Sprint(other.Source.Servers))
	add("source with", s.Source.Scope, other.Source.Scope)
	add("target with", s.Target.Scope, other.Target.Scope)
	add("target", s.Target.Name, other.Target.Name)
	add("target partition", s.Target.Partition, other.Target.Partition)
	add("target server", fmt.Sprint(s.Target.Servers), fmt.Sprint(other.Target.Servers))
	if len(parts) == 0 {
		return "the same"
	}
	return strings.Join(parts, ", ")
}
