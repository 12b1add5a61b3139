package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/hold"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Position is where the next run of an incremental job starts. A job has one for each
// stream that its runs read:
//
//	jobs/<job>/<source>/streams/<id>/position.json   of one stream
//	jobs/<job>/<source>/streams/<id>/owner/          the run that reads it; see package hold
//	jobs/<job>/<source>/position.json                the one that was set last, without its history
//
// The last file is the only one of a position without a stream, and the next commit of any stream replaces that position.
// It also tells other jobs the source in one small read; see NewestPositions.
//
// A job with many tables has tables/<job>/<table>/ in the place of jobs/<job>/.
type Position struct {
	// Location is exclusive: plugins.Setup.StartLocation. It is empty for a stream of
	// which no run has succeeded.
	Location string `json:"location"`
	// Run is the one that set it.
	Run string `json:"run"`
	// Stream is what was read up to Location; nil if it is unknown, or if the reader has no streams.
	Stream *job.Stream `json:"stream,omitempty"`
	// History lists the successful runs, oldest first. Recorded is false if they are unknown.
	History  []job.Increment `json:"history,omitempty"`
	Recorded bool            `json:"recorded,omitempty"`
	// KnownRows count only if they end at Location. They may be nil.
	KnownRows *job.KnownRows `json:"known_rows,omitempty"`
	// Table is the table of a job with many tables.
	Table string `json:"table,omitempty"`
}

const (
	positionName = "position.json"
	streamsName  = "streams"
	ownerName    = "owner"
)

// Of returns the root with the positions of a job, or of its table.
func (r Root) Of(spec *job.Spec) Root {
	if spec.Table != nil {
		r.Table = spec.Table.Name
	}
	return r
}

// jobsDir has a folder for each job with positions.
func (r Root) jobsDir() string {
	if r.Table != "" {
		return r.storeDir(tablePositionStore)
	}
	return r.storeDir(positionStore)
}

// jobDir has a folder for each source of a job, or of its table.
func (r Root) jobDir(name string) string {
	if r.Table != "" {
		return path.Join(r.entryPath(tablePositionStore, name), job.ID(r.Table))
	}
	return r.entryPath(positionStore, name)
}

// JobsWithTables is Jobs for the jobs with many tables.
func (r Root) JobsWithTables(ctx context.Context) ([]string, error) {
	return r.names(ctx, r.storeDir(tablePositionStore))
}

// TablesOfJob returns the names of the folders of a job's tables with positions. Each can stand for Root.Table.
func (r Root) TablesOfJob(ctx context.Context, name string) ([]string, error) {
	return r.names(ctx, r.entryPath(tablePositionStore, name))
}

func (r Root) names(ctx context.Context, dir string) (names []string, err error) {
	entries, err := r.FS.List(ctx, dir)
	for _, e := range entries {
		names = append(names, e.Name)
	}
	return names, ignoreAbsent(err)
}

// positions returns the folder of a job's positions. For sourceKey, see job.Plan.
func (r Root) positions(name, sourceKey string) Folder {
	return Folder{FS: r.FS, Dir: path.Join(r.jobDir(name), job.ID(sourceKey))}
}

// streamFolder returns the folder of a stream's position. For nil it returns that of the source.
func (r Root) streamFolder(name, sourceKey string, s *job.Stream) Folder {
	f := r.positions(name, sourceKey)
	if s != nil {
		f.Dir = path.Join(f.Dir, streamsName, job.ID(s.ID))
	}
	return f
}

// Position returns the position that was set last for any stream, or the zero value.
func (r Root) Position(ctx context.Context, name, sourceKey string) (Position, error) {
	return r.position(ctx, name, r.positions(name, sourceKey))
}

func (r Root) position(ctx context.Context, name string, f Folder) (Position, error) {
	p, err := get[Position](ctx, f, positionName)
	if errors.Is(err, fs.ErrNotExist) {
		return Position{}, nil
	}
	if err != nil {
		return Position{}, fmt.Errorf("read position of job %s: %w", name, err)
	}
	return *p, nil
}

// Positions returns the positions of all streams. One without a stream comes first, until a commit has replaced it.
func (r Root) Positions(ctx context.Context, name, sourceKey string) ([]Position, error) {
	newest, err := r.Position(ctx, name, sourceKey)
	if err != nil {
		return nil, err
	}
	var list []Position
	if newest.Stream == nil && newest.Location != "" {
		list = append(list, newest)
	}
	streams, err := r.streams(ctx, name, r.positions(name, sourceKey).Dir)
	return append(list, streams...), err
}

func (r Root) streams(ctx context.Context, name, dir string) ([]Position, error) {
	dir = path.Join(dir, streamsName)
	entries, err := r.FS.List(ctx, dir)
	if err != nil {
		return nil, ignoreAbsent(err)
	}
	var list []Position
	for _, e := range entries {
		p, err := r.position(ctx, name, Folder{FS: r.FS, Dir: path.Join(dir, e.Name)})
		if err != nil {
			return nil, err
		}
		if p.Stream != nil {
			list = append(list, p)
		}
	}
	return list, nil
}

// AllPositions returns a job's positions for all sources, except those without a stream.
func (r Root) AllPositions(ctx context.Context, name string) ([]Position, error) {
	dir := r.jobDir(name)
	entries, err := r.FS.List(ctx, dir)
	if err != nil {
		return nil, ignoreAbsent(err)
	}
	var all []Position
	for _, e := range entries {
		list, err := r.streams(ctx, name, path.Join(dir, e.Name))
		if err != nil {
			return nil, err
		}
		all = append(all, list...)
	}
	return all, nil
}

// Jobs returns the names of the folders of all jobs that have positions. Each can stand for the name of its job.
func (r Root) Jobs(ctx context.Context) (names []string, err error) {
	return r.names(ctx, r.jobsDir())
}

// NewestPositions returns the position that was set last for each source of a job.
func (r Root) NewestPositions(ctx context.Context, name string) (list []Position, err error) {
	dir := r.jobDir(name)
	entries, err := r.FS.List(ctx, dir)
	for _, e := range entries {
		p, err := r.position(ctx, name, Folder{FS: r.FS, Dir: path.Join(dir, e.Name)})
		if err != nil {
			return nil, err
		}
		if p.Location != "" {
			list = append(list, p)
		}
	}
	return list, ignoreAbsent(err)
}

// ErrOvertaken: another run of an incremental job has moved the rows of this one.
var ErrOvertaken error = &plugins.Error{Class: plugins.Fatal, Reason: job.ReasonCheckpoint, Err: errors.New("they include the rows of this run"),
	Hint: "nothing more was written; do not resume this run, the next run of the job continues from there. If this run has deleted a day from the target, run that day again with a new run id"}

// OvertakenBy returns ErrOvertaken with the run that has moved the rows of a job up to a location.
func OvertakenBy(run, name, location string) error {
	return fmt.Errorf("run %s has moved the rows of job %s up to %s: %w", run, name, location, ErrOvertaken)
}

// Overtaken returns ErrOvertaken if another run has advanced the position since this
// incremental run was planned. It ignores a position that this run has set, or that was
// deleted.
func (r Root) Overtaken(ctx context.Context, name string, p *job.Plan) error {
	if p.Until == "" {
		return nil
	}
	now, err := r.StreamPosition(ctx, name, p.SourceKey, p.Stream)
	if err != nil {
		return err
	}
	return now.overtakes(name, p)
}

// IsOvertakenBeforeItsMove is Overtaken for a run whose commit has begun. It is true only if the run has certainly not moved
// the position. That is the first step of a commit, so the target has none of its staged rows.
func (r Root) IsOvertakenBeforeItsMove(ctx context.Context, name string, p *job.Plan) (bool, error) {
	if p.Until == "" || p.Increment == nil {
		return false, nil
	}
	now, err := r.StreamPosition(ctx, name, p.SourceKey, p.Stream)
	if err != nil || len(now.History) == 0 {
		return false, err
	}
	mayHaveMoved := slices.ContainsFunc(now.History, func(n job.Increment) bool {
		mayHideRun := n.Kind == job.EarlierRuns || n.Kind == job.SetByHand
		return (n.Run == p.Run || mayHideRun) && !n.Planned.Before(p.Created)
	})
	return !mayHaveMoved && now.overtakes(name, p) != nil, nil
}

func (p Position) overtakes(name string, plan *job.Plan) error {
	if p.Run == plan.Run || p.Run == "" || p.Location == plan.PositionBefore() || plan.Increment != nil && plan.Increment.KeepsPosition {
		return nil
	}
	return fmt.Errorf("resume run %s: %w", plan.Run, OvertakenBy(p.Run, name, p.Location))
}

// StreamPosition returns the position of a stream, or the zero value.
func (r Root) StreamPosition(ctx context.Context, name, sourceKey string, s *job.Stream) (Position, error) {
	return r.position(ctx, name, r.streamFolder(name, sourceKey, s))
}

// SetPosition replaces the position of a stream, and the one that was set last. It may be repeated.
func (r Root) SetPosition(ctx context.Context, name, sourceKey string, p Position) error {
	if p.Stream != nil {
		if err := r.setPosition(ctx, name, r.streamFolder(name, sourceKey, p.Stream), p); err != nil || r.Table != "" {
			return err
		}
	}
	p.History, p.Recorded, p.KnownRows = nil, false, nil
	return r.setPosition(ctx, name, r.positions(name, sourceKey), p)
}

func (r Root) setPosition(ctx context.Context, name string, f Folder, p Position) error {
	if err := fsys.MkdirAll(ctx, r.FS, f.Dir, dirPerm); err != nil {
		return fmt.Errorf("set position of job %s: %w", name, err)
	}
	p.Table = r.Table
	return f.put(ctx, positionName, &p)
}

// BeginStream stores the start position of a run that holds its stream. This is needed if
// the stream is new, or if its history is unknown.
func (r Root) BeginStream(ctx context.Context, name, sourceKey string, p Position) error {
	f := r.streamFolder(name, sourceKey, p.Stream)
	known, err := r.position(ctx, name, f)
	if err != nil {
		return err
	}
	if known.Stream != nil && known.Location == p.Location {
		if known.Recorded || !p.Recorded {
			return nil
		}
		p.Run, p.Stream = known.Run, known.Stream
	}
	return r.setPosition(ctx, name, f, p)
}

// Hold makes a run the only one that reads a stream. The error has the reason
// job.ReasonRunning while another one does.
func (r Root) Hold(ctx context.Context, name, sourceKey string, s *job.Stream, o hold.Owner) (*hold.Hold, error) {
	dir := r.streamFolder(name, sourceKey, s).Dir
	if err := fsys.MkdirAll(ctx, r.FS, dir, dirPerm); err != nil {
		return nil, fmt.Errorf("hold position of job %s: %w", name, err)
	}
	h, err := hold.Take(ctx, r.FS, path.Join(dir, ownerName), o)
	if taken, ok := errors.AsType[*hold.TakenError](err); ok {
		return nil, &plugins.Error{Class: plugins.Fatal, Reason: job.ReasonRunning, Op: "read the new rows of job " + name,
			Err: fmt.Errorf("%s reads them and has not ended", taken.Owner), Hint: "nothing was written; run the job again when that run has ended"}
	}
	if err != nil {
		return nil, fmt.Errorf("hold position of job %s: %w", name, err)
	}
	return h, nil
}

// RefuseHeld returns the error of Hold if a living run other than run holds a stream. If the owner is
// dead, it frees the stream.
func (r Root) RefuseHeld(ctx context.Context, name, sourceKey string, s *job.Stream, run string) error {
	_, held, err := hold.Look(ctx, r.FS, path.Join(r.streamFolder(name, sourceKey, s).Dir, ownerName))
	if err != nil || !held {
		return err
	}
	h, err := r.Hold(ctx, name, sourceKey, s, hold.Owner{Run: run})
	if err != nil {
		return err
	}
	return h.Release(ctx)
}
