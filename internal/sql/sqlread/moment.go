package sqlread

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// Moment says as of which state of its table a split is read. The master gives one to each task, and each unit names the
// one that its rows have seen. No kind takes a lock:
//
//	shared   A snapshot that any connection can join.
//	stamp    The Stamp that the table had before the first split. A reader begins a view, and then finds the same stamp.
//	         So all such views are equal. The reader keeps its view for its next split, because the stamp may change.
//	own      The view of one connection, which its reader keeps for its next split.
//	""       Each split begins a view of its own.
//
// A reader that cannot get a shared moment or a stamp reads no row, and fails; see IsRefusal.
type Moment string

const (
	// OwnView is the moment of a task that continues the view of its reader, or begins one.
	OwnView Moment = "own"
	// SeveralMoments is that of a unit whose rows may come from different views.
	SeveralMoments Moment = "several"

	sharedPrefix = "shared:"
	stampPrefix  = "stamp:"
)

// IsShared reports whether any connection can join the moment.
func (m Moment) IsShared() bool { return strings.HasPrefix(string(m), sharedPrefix) }

// IsStamp reports whether a new view has the moment for as long as nobody writes the table.
func (m Moment) IsStamp() bool { return strings.HasPrefix(string(m), stampPrefix) }

// KeepsView reports whether a reader keeps the view of a split for its next one.
func (m Moment) KeepsView() bool { return m.IsStamp() || m == OwnView }

const joinsMoment = "join the moment of the table"

// RefuseMoment is the error of a reader that cannot read as of the moment of its task.
func RefuseMoment(cause error) error {
	return &plugins.Error{Class: plugins.Lost, Reason: plugins.ReasonSnapshotLost, Op: joinsMoment, Err: errors.New(cause.Error())}
}

// IsRefusal reports whether an error is that of a reader that cannot get its moment. With plugins.ReasonChanged the reader
// has seen that somebody has written the table.
func IsRefusal(class plugins.Class, reason plugins.Reason) bool {
	return class == plugins.Lost && (reason == plugins.ReasonSnapshotLost || reason == plugins.ReasonChanged)
}

// Sighting is the moment that some rows of one source have seen. Its text is the Snapshot of their unit.
type Sighting struct {
	// Source is the answer of SourceOf.
	Source string
	// Moment is "" for a file that the run writes itself.
	Moment Moment
}

// ParseSighting is the inverse of String.
func ParseSighting(text string) Sighting {
	source, moment, _ := strings.Cut(text, " ")
	return Sighting{source, Moment(moment)}
}

func (s Sighting) String() string {
	if s.Moment == "" {
		return ""
	}
	return s.Source + " " + string(s.Moment)
}

// Then returns the sighting of these rows together with later ones.
func (s Sighting) Then(later Sighting) Sighting {
	if s.Moment != "" && s != later {
		later.Moment = SeveralMoments
	}
	return later
}

// SourceOf tells the tables and queries of a job apart.
func SourceOf(split plugins.Split) string {
	var s Split
	_ = json.Unmarshal(split.Data, &s) // Open reports a damaged split
	return s.source()
}

func (split Split) source() string { return fmt.Sprint(split.Endpoint, ".", split.Table) }

// Stamp is what a server knows of the changes of a table, without a look at its rows.
type Stamp struct {
	// Text is "" if the server cannot tell. Otherwise each commit that comes more than Wait later changes it.
	Text string
	// Server changes with a restart or a failover, after which Text may differ although nobody has written the table.
	Server string
	// Wait is above 0 if the table has just been written, because the clock of the server is coarse.
	Wait time.Duration
	// HasViews says that a view can stay open for many splits, and blocks no writer of rows.
	HasViews bool
}

// Moment returns "" if the stamp proves nothing.
func (s Stamp) Moment() Moment {
	if s.Text == "" || s.Wait > 0 {
		return ""
	}
	return s.digest()
}

func (s Stamp) digest() Moment {
	sum := sha256.Sum256([]byte(s.Text))
	return Moment(fmt.Sprintf("%s%x", s.serverPrefix(), sum[:8]))
}

func (s Stamp) serverPrefix() string {
	sum := sha256.Sum256([]byte(s.Server))
	return fmt.Sprintf("%s%x.", stampPrefix, sum[:6])
}

// Stamper is a Database that can keep the moment of a table without a shared snapshot. Its BeginSplit obeys NeedsView
// and ContinuesView of the Reader. A kept view gets no EndSplit until it ends.
type Stamper interface {
	// Stamp asks for the stamp of a split's table. After BeginSplit it must do that after the view has begun.
	Stamp(ctx context.Context, s Split) (Stamp, error)
}

// SharedFile is a Stamper of a file, whose readers may block all its writers. Its stamps cost nothing.
type SharedFile interface {
	// IsFile is false for a server.
	IsFile() bool
	// HasWaitingWriter reports whether a transaction has begun that cannot commit while the file is read.
	HasWaitingWriter(s Split) bool
}

// view is the read view of the open split, or of the last one.
type view struct {
	Sighting
	lasts     bool // see Stamp.HasViews; it is false if nobody has asked
	isKept    bool // its split has ended, and it is still open
	continues bool // the split that begins takes it over
}

// NeedsView reports whether BeginSplit must begin a view even for a split that is one statement.
func (r *Reader) NeedsView() bool { return r.moment.KeepsView() }

// ContinuesView reports whether BeginSplit must go on in the view of the last split.
func (r *Reader) ContinuesView() bool { return r.view.continues }

// HasLastingView reports whether the open view is known to block no writer of rows.
func (r *Reader) HasLastingView() bool { return r.view.lasts }

// KeepsView reports whether the view of the last split is still open.
func (r *Reader) KeepsView() bool { return r.view.isKept }

// EndView ends a view that the reader has kept.
func (r *Reader) EndView(ctx context.Context) error {
	if !r.view.isKept {
		return nil
	}
	r.view = view{}
	return r.db.EndSplit(ctx)
}

// Sighting returns the moment of the rows that were read since Open. It is zero unless UseSplitSnapshot was called.
func (r *Reader) Sighting() Sighting { return r.open.sighting }

// beginSplit begins or continues the view of the open split.
func (r *Reader) beginSplit(ctx context.Context) error {
	s := r.open.Split
	if r.view.continues = r.view.isKept && r.NeedsView() && r.view.Source == s.source(); !r.view.continues {
		r.view = view{}
	}
	r.view.isKept = false
	err := r.db.BeginSplit(ctx, s)
	if err != nil && r.onRefusal != nil && IsRefusal(plugins.ClassOf(err), plugins.ReasonOf(err)) {
		r.onRefusal()
		r.moment = ""
		err = r.db.BeginSplit(ctx, s)
	}
	if err != nil || !r.namesViews || r.view.continues {
		return err
	}
	r.view.Source = s.source()
	r.view.Moment, err = r.nameView(ctx, s)
	return err
}

// nameView returns the moment of a view that has just begun.
func (r *Reader) nameView(ctx context.Context, s Split) (Moment, error) {
	own := OwnView + ":" + Moment(rand.Text()[:16])
	switch {
	case r.moment.IsShared():
		return r.moment, nil
	case !r.NeedsView() && r.sharedFile() == nil:
		return own, nil
	}
	stamp, err := r.stamp(ctx, s)
	r.view.lasts = stamp.HasViews
	switch {
	case err != nil:
		return "", err
	case r.moment.IsStamp():
		return r.moment, r.checkStamp(stamp)
	case r.sharedFile() != nil && stamp.Moment() != "":
		return stamp.Moment(), nil
	case r.sharedFile() != nil && stamp == Stamp{}:
		return "", nil
	}
	return own, nil
}

func (r *Reader) checkStamp(now Stamp) error {
	switch {
	case now.digest() == r.moment:
		return nil
	case now.Text == "" || now.Wait <= 0 && !strings.HasPrefix(string(r.moment), now.serverPrefix()):
		return RefuseMoment(errors.New("the server no longer knows whether the table has been written"))
	}
	return &plugins.Error{Class: plugins.Lost, Reason: plugins.ReasonChanged, Op: joinsMoment, Err: errors.New("the table has been written since")}
}

// endSplit ends or keeps the view of a split that was read to its end.
func (r *Reader) endSplit(ctx context.Context) error {
	r.open.sighting = r.open.sighting.Then(r.view.Sighting)
	if r.view.isKept = r.NeedsView() && r.view.lasts; r.view.isKept {
		return nil
	}
	if r.moment.IsStamp() { // a table without views may have changed before the query began
		stamp, err := r.stamp(ctx, r.open.Split)
		if err == nil {
			err = r.checkStamp(stamp)
		}
		if err != nil {
			return err
		}
	}
	return r.db.EndSplit(ctx)
}

func (r *Reader) sharedFile() SharedFile {
	if file, ok := r.db.(SharedFile); ok && file.IsFile() {
		return file
	}
	return nil
}

func (r *Reader) stamp(ctx context.Context, s Split) (Stamp, error) {
	if stamper, ok := r.db.(Stamper); ok {
		return stamper.Stamp(ctx, s)
	}
	return Stamp{}, nil
}

// StampOf returns the stamp of a split's table. The reader must have no open split.
func (r *Reader) StampOf(ctx context.Context, split plugins.Split) (Stamp, error) {
	s, _, err := r.Job.ParseSplit(split, "")
	if err != nil {
		return Stamp{}, err
	}
	return r.stamp(ctx, s)
}

// ReadsOnlyItsTable reports whether the rows of a split depend on no other table than the one that it names.
func (r *Reader) ReadsOnlyItsTable(s Split) bool {
	hasSubquery := strings.Contains(strings.ToLower(r.Job.Where+" "+r.Job.SelectedExpressions()), "select")
	return len(r.Job.Endpoints[s.Endpoint].Queries) == 0 && !hasSubquery && !r.MayHaveEffects()
}

// KeepMoments lets Splits leave a table whole if its splits could not show one moment, or if one connection would have to
// read all of them. That one split is repeated as a whole after a fault, so a small table keeps its moment even then.
func (r *Reader) KeepMoments() { r.keepsMoments, r.stampPatience = true, stampPatience }

// stampPatience is the longest time that a plan waits to see whether its tables are being written.
const stampPatience = 3 * time.Second

// splitAtOneMoment is splitSource with the rule of KeepMoments.
func (r *Reader) splitAtOneMoment(ctx context.Context, whole Split, chunks int) ([]Split, error) {
	list, err := r.splitSource(ctx, whole, chunks)
	if err != nil || len(list) < 2 || !r.keepsMoments || r.MayShareSnapshot() {
		return list, err
	}
	if staysWhole, err := r.mustStayWhole(ctx, whole); !staysWhole || err != nil {
		return list, err
	}
	if list, err = r.splitSource(ctx, whole, 1); err == nil {
		r.ReportOneConnection(list[0].Rows)
	}
	return list, err
}

func (r *Reader) mustStayWhole(ctx context.Context, whole Split) (bool, error) {
	stamp, err := r.stamp(ctx, whole)
	if err == nil && stamp.Wait > 0 && stamp.Wait <= r.stampPatience {
		r.stampPatience -= stamp.Wait
		if err = retry.Sleep(ctx, stamp.Wait); err == nil {
			stamp, err = r.stamp(ctx, whole)
		}
	}
	// A reader keeps only the view of one source.
	return stamp.Wait > 0 || stamp.Text == "" && stamp.HasViews && r.Job.sourceCount() > 1, err
}

// ReportOneConnection tells the summary why a large table is read slowly.
func (r *Reader) ReportOneConnection(rows int64) {
	if rows >= r.FullRows {
		weaker.ReportSlower(r.Setup.Log, "the table may be written meanwhile, so one connection reads it as of one moment; "+
			r.Setup.SpellAdvice(remedy.Hint("%s gives that up for speed", remedy.Setting("consistency", "split"))).String())
	}
}
