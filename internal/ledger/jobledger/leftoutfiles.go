package jobledger

import (
	"context"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// HasLeftOutFilesElsewhere reports whether another run folder has committed this run id without its bad files.
func (t *Target) HasLeftOutFilesElsewhere(ctx context.Context) (bool, error) {
	head, err := t.Read(ctx)
	if err != nil {
		return false, err
	}
	entry, err := t.Entry(ctx, head, t.Run)
	if entry == nil || entry.State != ledger.Committed || entry.BadFiles == 0 || err != nil {
		return false, err
	}
	owner, err := t.owner(ctx)
	return owner != entry.Owner, err
}

// LeftOutFiles refuses to report a load as a success whose run has failed because of bad files.
func LeftOutFiles(done *ledger.Load) error {
	return job.NeedsPerson.Mark(fault.Fatal(plugins.ReasonChanged,
		remedy.Hint("%s; mend or remove each bad file, and give the command a new run id", remedy.NothingChanged),
		"run %s has failed before: it has loaded its good files, and has left out the bad ones", done.Run))
}
