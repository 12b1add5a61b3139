package start

import (
	"context"
	"errors"
	"io/fs"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// A run of an inbox that has left out bad files cannot load them later, because a run id adds its rows once. So a retry or a
// resume of that run goes to the next id of a series: monday, monday-try2, monday-try3.

const tryInfix = "-try"

// nextTry returns the id that follows one in its series.
func nextTry(run string) string {
	if at := strings.LastIndex(run, tryInfix); at > 0 {
		if number, err := strconv.Atoi(run[at+len(tryInfix):]); err == nil {
			return job.ID(run[:at] + tryInfix + strconv.Itoa(number+1))
		}
	}
	return job.ID(run + tryInfix + "2")
}

// skipRunsWithLeftOutFiles moves the starter to the first id of the series that has not failed in that way.
func (s *starter) skipRunsWithLeftOutFiles(ctx context.Context) error {
	if !s.Spec.Setting.NewFiles || s.Spec.Repeats() || s.isNew {
		return nil
	}
	first, last := s.Run, s.Folder
	for {
		result, err := s.Folder.Result(ctx)
		if err == nil && result.HasLeftOutFiles() { // decide meets the same error
			last = s.Folder
		} else if !s.hasLeftOutFilesElsewhere(ctx) {
			break
		}
		s.Run = nextTry(s.Run)
		s.Folder = s.root.Run(s.Run)
	}
	if s.Run == first {
		return nil
	}
	s.op.Step("run %s has left out bad files, so run %s loads them", first, s.Run)
	s.op.Run = s.Run
	if s.resume == nil {
		return nil
	}
	stored, err := s.op.StoredSpec(ctx, s.Folder, s.Run)
	if !errors.Is(err, fs.ErrNotExist) {
		s.Spec, s.Changes.Secrets = stored, nil // they are encrypted with the key of the first run
		if err != nil {
			return err
		}
		return s.followConnections(ctx)
	}
	earlier, err := last.Changes(ctx)
	if err != nil {
		return err
	}
	s.Spec = earlier.Then(s.Changes).Over(s.Spec)
	s.Spec.Start.FirstTry = time.Now().UTC()
	s.resume, s.Changes = nil, job.Changes{}
	return nil
}

// hasLeftOutFilesElsewhere asks the ledger about the tries of other machines. If it cannot, the master refuses such a run id.
func (s *starter) hasLeftOutFilesElsewhere(ctx context.Context) (hasLeftOut bool) {
	if s.Spec.HasTables() {
		return false
	}
	err := s.runWith(s.Spec).WithLedger(ctx, nil, func(ctx context.Context, t *jobledger.Target) (err error) {
		hasLeftOut, err = t.HasLeftOutFilesElsewhere(ctx)
		return err
	})
	return hasLeftOut && err == nil
}
