package checkpoint

import (
	"cmp"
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

// Position is where the next run of an incremental job starts. A job has one for each stream that its runs read. The ledger
// of the target has them; see package increment. The state folder has those that its own runs have stored last:
//
//	jobs/<job>/<source>/streams/<id>/position.json   of one stream
//	jobs/<job>/<source>/streams/<id>/owner/          the run that reads it; see package hold
//	jobs/<job>/<source>/position.json                a position without a stream. The next commit of any stream replaces it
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
	// Accepted is the last stamp that the record of the target has accepted; nil if there is none.
	Accepted *StoredPosition `json:"accepted,omitempty"`
}

// positionFile is the content of positionName.
type positionFile struct {
	Position
	// IsWhole is false if Position.Accepted is in a StoredPositionFile beside it.
	IsWhole bool `json:"whole,omitempty"`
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

func (r Root) position(ctx context.Context, name string, f Folder) (Position, error) {
	p, err := get[positionFile](ctx, f, positionName)
	if errors.Is(err, fs.ErrNotExist) {
		return Position{}, nil
	}
	if err != nil {
		return Position{}, fmt.Errorf("read position of job %s: %w", name, err)
	}
	if !p.IsWhole && p.Stream != nil {
		p.Accepted, err = StoredPositionFile{f}.Read(ctx)
	}
	return p.Position, err
}

// Positions returns the positions of all streams of a source. One without a stream comes first, until a commit has replaced it.
// With ErrCorrupt it returns the positions that are intact.
func (r Root) Positions(ctx context.Context, name, sourceKey string) ([]Position, error) {
	source := r.positions(name, sourceKey)
	streams, err := r.streams(ctx, name, source.Dir)
	if IgnoreDamage(err) != nil {
		return nil, err
	}
	unknown, unknownErr := r.position(ctx, name, source)
	if unknown.Stream == nil && unknown.Location != "" {
		streams = slices.Insert(streams, 0, unknown)
	} else if len(streams) > 0 { // the file may only repeat one of them
		unknownErr = IgnoreDamage(unknownErr)
	}
	return streams, cmp.Or(unknownErr, err)
}

// streams returns the intact positions in the folder of a source.
func (r Root) streams(ctx context.Context, name, dir string) (list []Position, damage error) {
	dir = path.Join(dir, streamsName)
	ids, err := r.names(ctx, dir)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		p, err := r.position(ctx, name, Folder{FS: r.FS, Dir: path.Join(dir, id)})
		if IgnoreDamage(err) != nil {
			return nil, err
		}
		if damage = cmp.Or(damage, err); p.Stream != nil {
			list = append(list, p)
		}
	}
	return list, damage
}

// AllPositions returns a job's positions for all sources, except those without a stream. With ErrCorrupt it returns the
// positions that are intact.
func (r Root) AllPositions(ctx context.Context, name string) (all []Position, damage error) {
	dir := r.jobDir(name)
	sources, err := r.names(ctx, dir)
	if err != nil {
		return nil, err
	}
	for _, source := range sources {
		list, err := r.streams(ctx, name, path.Join(dir, source))
		if IgnoreDamage(err) != nil {
			return nil, err
		}
		all, damage = append(all, list...), cmp.Or(damage, err)
	}
	return all, damage
}

// Jobs returns the names of the folders of all jobs that have positions. Each can stand for the name of its job.
func (r Root) Jobs(ctx context.Context) (names []string, err error) {
	return r.names(ctx, r.jobsDir())
}

// FirstPositions returns one position for each source of a job. So a run finds out in a few calls what another job reads.
func (r Root) FirstPositions(ctx context.Context, name string) (list []Position, _ error) {
	sources, err := r.names(ctx, r.jobDir(name))
	for _, source := range sources {
		dir := path.Join(r.jobDir(name), source, streamsName)
		ids, err := r.names(ctx, dir)
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			p, err := r.position(ctx, name, Folder{FS: r.FS, Dir: path.Join(dir, id)})
			if IgnoreDamage(err) != nil {
				return nil, err
			}
			if p.Stream != nil {
				list = append(list, p)
				break
			}
		}
	}
	return list, err
}

// StreamPosition returns the position of a stream, or the zero value.
func (r Root) StreamPosition(ctx context.Context, name, sourceKey string, s *job.Stream) (Position, error) {
	return r.position(ctx, name, r.streamFolder(name, sourceKey, s))
}

// SetPosition replaces the position of a stream, and that without a stream. It may be repeated.
func (r Root) SetPosition(ctx context.Context, name, sourceKey string, p Position) error {
	if err := r.setPosition(ctx, name, r.streamFolder(name, sourceKey, p.Stream), p); err != nil || p.Stream == nil || r.Table != "" {
		return err
	}
	return ignoreAbsent(r.FS.Remove(ctx, path.Join(r.positions(name, sourceKey).Dir, positionName)))
}

func (r Root) setPosition(ctx context.Context, name string, f Folder, p Position) error {
	if err := fsys.MkdirAll(ctx, r.FS, f.Dir, dirPerm); err != nil {
		return fmt.Errorf("set position of job %s: %w", name, err)
	}
	p.Table = r.Table
	return f.put(ctx, positionName, &positionFile{Position: p, IsWhole: true})
}

// BeginStream stores the start position of a run that holds its stream, unless the folder has that already. It moves a damaged
// file aside.
func (r Root) BeginStream(ctx context.Context, name, sourceKey string, p Position) error {
	f := r.streamFolder(name, sourceKey, p.Stream)
	known, err := r.position(ctx, name, f)
	if errors.Is(err, ErrCorrupt) {
		err = f.moveAside(ctx, positionName)
	}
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

// MoveDamagedPositionsAside lets an operator replace the positions of a job that cannot be read.
func (r Root) MoveDamagedPositionsAside(ctx context.Context, name string) error {
	sources, err := r.names(ctx, r.jobDir(name))
	for _, source := range sources {
		dirs := []string{path.Join(r.jobDir(name), source)}
		ids, err := r.names(ctx, path.Join(dirs[0], streamsName))
		if err != nil {
			return err
		}
		for _, id := range ids {
			dirs = append(dirs, path.Join(dirs[0], streamsName, id))
		}
		for _, dir := range dirs {
			if _, err := getUnlessDamaged[positionFile](ctx, Folder{FS: r.FS, Dir: dir}, positionName); ignoreAbsent(err) != nil {
				return err
			}
		}
	}
	return err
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
