package filetarget

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/ledger"
)

// A folder on a file server has no ledger, because that would show the job and its source to the server's owner. The files
// prove no delivery either, because the receiver takes them away. So a commit leaves a receipt, which has only digests:
//
//	<target>/.weft-sent@runs/.<digest of the run id>   contains the hash that is in the names of the run's files

const (
	// receiptsName cannot be the folder of a run, because no run id has an @.
	receiptsName = runFolderPrefix + "sent@runs"
	keptReceipts = 1000
)

var _ ledger.ReceiptKeeper = (*Target)(nil)

// KeepReceipt implements ledger.ReceiptKeeper. A single file needs none, because a retry gives it the same name.
func (t *Target) KeepReceipt() (isShared bool) {
	t.keepsReceipt = t.isFileServer() && t.Single.Name == ""
	return t.keepsReceipt && !t.isSpooled()
}

// LabelFile implements ledger.ReceiptKeeper.
func (t *Target) LabelFile(ctx context.Context, text string) error {
	if t.Single.Name == "" || t.Single.Evades {
		return nil
	}
	return fsys.SetLabel(ctx, t.fs, path.Join(t.at.Name, t.Single.Name), text)
}

// FileLabel implements ledger.ReceiptKeeper.
func (t *Target) FileLabel(ctx context.Context) string {
	if t.Single.Name == "" || t.openFS(ctx) != nil {
		return ""
	}
	return fsys.LabelOf(ctx, t.fs, path.Join(t.at.Name, t.Single.Name))
}

func (t *Target) receiptName() string {
	return path.Join(t.at.Name, receiptsName, "."+ledger.Digest(t.Run, t.Prefix))
}

// findOtherTry returns the commit of a try of this run id that the plan does not know; nil if there is none.
func (t *Target) findOtherTry(ctx context.Context) (*ledger.StoppedCommit, error) {
	if exists, err := fsys.Exists(ctx, t.fs, t.at.Name); !exists {
		return nil, ignoreUnseen(err)
	}
	for _, staging := range t.publisher().stagingPlaces() { // a commit removes its note only after it has written its receipt
		stopped, err := t.awaitNote(ctx, t.Run, path.Join(staging, noteName))
		if stopped != nil || ignoreUnseen(err) != nil {
			return stopped, err
		}
	}
	hash, err := fsys.ReadFile(ctx, t.fs, t.receiptName(), maxNoteBytes)
	if err != nil {
		return nil, ignoreUnseen(err)
	}
	isOfPlan := func(planned time.Time) bool { return string(hash) == hashOf(t.Run, planned) }
	if isOfPlan(t.Planned) || slices.ContainsFunc(t.Earlier, isOfPlan) {
		return nil, nil
	}
	return &ledger.StoppedCommit{Run: t.Run, Target: t.at.String(), Undo: "remove " + t.location(t.receiptName()), HasEnded: true}, nil
}

// writeReceipt follows the delivery of all files. So a server that refuses it must not make the run fail.
func (t *Target) writeReceipt(ctx context.Context, s step) error {
	dir := path.Dir(s.To)
	err := fsys.MkdirForWriters(ctx, t.fs, dir)
	if err == nil || errors.Is(err, errExist) {
		t.removeOldReceipts(ctx, dir)
		err = t.publisher().writeWhole(ctx, s.To, []byte(s.Text))
	}
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, fsys.ErrNoSpace) || errors.Is(err, errNotExist) {
		t.Log.Warn("the server takes no receipt of this run, so a retry with another state folder would send the rows again", "err", err)
		return nil
	}
	return err
}

// removeOldReceipts makes room for one more. The next run makes up for a failure.
func (t *Target) removeOldReceipts(ctx context.Context, dir string) {
	receipts, err := t.fs.List(ctx, dir)
	if err != nil || len(receipts) < keptReceipts {
		return
	}
	slices.SortFunc(receipts, func(a, b fsys.Info) int { return b.ModTime.Compare(a.ModTime) })
	for _, old := range receipts[keptReceipts-1:] {
		if t.fs.Remove(ctx, path.Join(dir, old.Name)) != nil {
			return
		}
	}
}
