package jobledger

import (
	"context"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// UseStateFolder changes to the ledger that the state folder has for the target. why may be nil. It refuses the run if the
// target has a ledger, because the other runs would not learn of this one.
func (t *Target) UseStateFolder(ctx context.Context, why error) error {
	if t.hasLoads {
		return fault.Fatal(plugins.ReasonPermission, "let this account read and write "+t.Store.Place(),
			"this account cannot use the ledger in %s, without which a run could load rows twice: %v", t.Store.Place(), why)
	}
	if t.Spec.Setting.NewFiles {
		return noLedgerForFiles(why)
	}
	folder, err := t.inStateFolder(ctx)
	if err != nil {
		return err
	}
	t.Store = &fallback{Folder: folder, target: t, why: why}
	t.IsInTarget = false
	t.head = nil
	return nil
}

func (t *Target) inStateFolder(ctx context.Context) (_ ledger.Folder, err error) {
	info := plugins.TargetInfoOf(t.writer)
	place := info.Target
	if place.Name == "" {
		place.Name, err = info.Folder(ctx)
	}
	return ledger.Folder{FS: t.Root.FS, Dir: t.Root.LedgerDir(checkpoint.Digest(place))}, err
}

// followEarlierTry changes to the state folder if only its ledger knows the run id. The target had no place for a ledger at
// that try.
func (t *Target) followEarlierTry(ctx context.Context) error {
	if !t.Spec.Start.IsNamed || t.Root.FS == nil || t.Database != nil {
		return nil
	}
	folder, err := t.inStateFolder(ctx)
	if err != nil {
		return err
	}
	if exists, err := folder.Exists(ctx); !exists {
		return err
	}
	if own, err := t.Entry(ctx, t.head, t.Run); own != nil || err != nil {
		return err
	}
	earlier := *t
	earlier.Store = folder
	earlier.IsInTarget = false
	if earlier.head, err = earlier.Ledger().Read(ctx); err != nil {
		return err
	}
	own, err := earlier.Entry(ctx, earlier.head, t.Run)
	if own != nil && own.State != ledger.Aborted {
		*t = earlier
	}
	return err
}

// AskForReceipt guards a load that a scheduler may repeat with another state folder. A job of another tool leaves only its files.
func (t *Target) AskForReceipt(l *ledger.Load) {
	if keeper := t.writer.ReceiptKeeper; keeper != nil && l.IsNamed && l.AddsRows() && t.Spec.Dialect == plugins.DialectNative {
		t.hasReceipt = keeper.KeepReceipt()
	}
}

// whyClosed returns nil unless the target has a place for a ledger, which the account may not use.
func (t *Target) whyClosed() error {
	if f, isFallback := t.Store.(*fallback); isFallback && (t.IsRemoved != nil || plugins.ReasonOf(f.why) == plugins.ReasonPermission) {
		return f.why
	}
	return nil
}

// IsClosed returns ledger.Facts.IsClosed.
func (t *Target) IsClosed() bool { return t.whyClosed() != nil }

// fallback is the ledger in the state folder. It warns when a master records its load there.
type fallback struct {
	ledger.Folder
	target    *Target
	why       error
	hasWarned bool
}

// Put implements ledger.Store.
func (f *fallback) Put(ctx context.Context, name, text string, revision int64) error {
	if t := f.target; !f.hasWarned && t.Holder != nil && t.Log != nil {
		f.hasWarned = true
		f.warn()
	}
	return f.Folder.Put(ctx, name, text, revision)
}

// warn reports a place that is closed, unless a person has accepted that. A kind of target without one matters only if a retry would add the rows again.
func (f *fallback) warn() {
	t := f.target
	if t.allowsLocalLedger || !t.IsClosed() && (!t.Spec.Start.IsNamed || t.hasReceipt || t.mode(plugins.TargetInfoOf(t.writer)) != ledger.Append) {
		return
	}
	text := "the target has no place for a ledger, so a retry with another state folder could load the rows again"
	hint := "give all tries of this job the same state folder"
	if f.why != nil {
		text += ": " + f.why.Error()
		hint += ", and add the setting allowLocalLedger. Or give the ledger a place that this account may write"
	}
	t.Log.Warn(text, "subject", "writer", "hint", hint)
}
