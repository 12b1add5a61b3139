package checkpoint

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// logPositionName is a file in jobs/<job>/<source>/. Only the run that has Root.Hold for this source writes it.
const logPositionName = "log.json"

// LogPosition is where the next run of a history starts. A ledger has it, and the state folder keeps what its own runs have
// stored; see package loghistory.
type LogPosition struct {
	// ID is random, and tells two histories of one name apart. Number counts the changes of the position. Both are zero if they
	// are unknown.
	ID     string `json:"id,omitempty"`
	Number int64  `json:"number,omitempty"`
	// Home is the table whose target has the position in its ledger.
	Home string `json:"home,omitempty"`
	// Consumer is the name under which the job reads the log.
	Consumer string `json:"consumer"`
	// Token is that of the only window that may be written.
	Token string `json:"token"`
	// Run may have written rows after the marks; "" if none has.
	Run string `json:"run,omitempty"`
	// Begun is the last run, until that has finished. ClaimedAsOf is the end of its window, once it may write.
	Begun       string    `json:"begun,omitempty"`
	ClaimedAsOf time.Time `json:"claimed_as_of,omitzero"`
	// NextSeq is larger than each _seq so far.
	NextSeq int64 `json:"next_seq"`
	// End is that of the last finished window, and EndBefore that of the one before.
	End       cdc.Position `json:"end,omitempty"`
	EndBefore cdc.Position `json:"end_before,omitempty"`
	// Marks are found by the names of the tables in a run.
	Marks map[string]changelog.Mark `json:"marks"`
}

// LogPosition returns the position of a history. A new one has no marks, and neither has the one that comes with an error.
func (r Root) LogPosition(ctx context.Context, name, sourceKey string) (*LogPosition, error) {
	p, err := get[LogPosition](ctx, r.positions(name, sourceKey), logPositionName)
	if err != nil {
		return &LogPosition{Marks: map[string]changelog.Mark{}}, ignoreAbsent(err)
	}
	return p, nil
}

// SetLogPosition replaces the position of a history.
func (r Root) SetLogPosition(ctx context.Context, name, sourceKey string, p *LogPosition) error {
	return r.positions(name, sourceKey).put(ctx, logPositionName, p)
}

// HistoryWriter names the position of the history that writes a table, and its mark there.
type HistoryWriter struct {
	Job       string `json:"job"`
	SourceKey string `json:"source_key"`
	Table     string `json:"table,omitempty"`
}

func (r Root) historyWriter(dataset string) (Folder, string) {
	return Folder{FS: r.FS, Dir: path.Join(r.Dir, "histories")}, fmt.Sprintf("%.16x.json", sha256.Sum256([]byte(dataset)))
}

// HistoryWriter returns what PutHistoryWriter has stored last.
func (r Root) HistoryWriter(ctx context.Context, dataset string) (_ HistoryWriter, isKnown bool, _ error) {
	f, file := r.historyWriter(dataset)
	w, err := getUnlessDamaged[HistoryWriter](ctx, f, file)
	if err != nil {
		return HistoryWriter{}, false, ignoreAbsent(err)
	}
	return *w, true, nil
}

// PutHistoryWriter stores which history writes a table.
func (r Root) PutHistoryWriter(ctx context.Context, dataset string, w HistoryWriter) error {
	f, file := r.historyWriter(dataset)
	if err := fsys.MkdirAll(ctx, f.FS, f.Dir, dirPerm); err != nil {
		return err
	}
	return f.put(ctx, file, w)
}

// MoveLogPositionAside keeps a damaged position of a history for a person.
func (r Root) MoveLogPositionAside(ctx context.Context, name, sourceKey string) error {
	return r.positions(name, sourceKey).moveAside(ctx, logPositionName)
}
