package plan

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// Evidence of a wrong result stops a run before it changes anything. A reader reports it, and this file makes a question of it.
// Make finds the answer, and plans again. describe then passes the answer to the reader.

// mayAsk reports whether evidence stops this plan. The jobs of other tools give the results of those.
func (o Options) mayAsk() bool {
	isProbe := o.inbox == nil || o.inbox.only != nil // a sketch, or the search for bad files
	return !isProbe && o.Streamed == nil && o.Spec.Dialect == plugins.DialectNative && o.Spec.FrontEnd() != remedy.Sqoop
}

// letAsk allows a plugin its own questions. asker may be nil.
func (o Options) letAsk(asker question.Asker) {
	if asker != nil && o.mayAsk() {
		asker.UseAnswers(o.Spec.AnswerTo)
	}
}

// refuseEvidence returns the first question that no person has answered.
func refuseEvidence(o Options, found []filesource.Evidence) error {
	if !o.mayAsk() {
		return nil
	}
	for _, e := range found {
		if o.Spec.AnswerTo(e.Kind) != "" {
			continue
		}
		if e.LacksRows {
			removes, err := removesUnreadRows(o)
			if err != nil {
				return err
			}
			if !removes {
				continue
			}
		}
		refusal := e.Refusal
		if others := len(e.Files) - 1; others > 0 {
			refusal = fmt.Errorf("%w; the same holds for %s", refusal, phrase.Plural(others, "other file"))
		}
		return e.Kind.About("").Counting(int64(len(e.Files)), 0).Mark(refusal)
	}
	return nil
}

// evidenceOf returns what a reader has found so far.
func evidenceOf(reader *abilities.Reader) []filesource.Evidence {
	if reader.Witness == nil {
		return nil
	}
	return reader.Witness.Evidence()
}

// watchMergedFiles precedes the splits. The job of a merged table names only the files that were finished when the run listed them.
func watchMergedFiles(spec *job.Spec, reader *abilities.Reader) {
	t := spec.Table
	if t == nil || reader.Witness == nil || len(t.Sources) == 0 {
		return
	}
	own := t.Sources[0]
	if hasOwnName := t.Name == own.Name || t.Name == own.Schema+"."+own.Name; len(t.Sources) > 1 || !hasOwnName {
		reader.Witness.WatchFolders()
	}
}

// isEvidence reports whether a refusal comes from refuseEvidence.
func isEvidence(refusal error) bool {
	q := question.Of(refusal)
	return q != nil && q.Kind.IsAboutEvidence()
}

// removesUnreadRows reports whether the target loses the rows that the run does not read. A later run of an inbox brings them.
func removesUnreadRows(o Options) (removes bool, _ error) {
	if o.Spec.Setting.NewFiles || o.Spec.WritesPipe() {
		return false, nil
	}
	err := o.Spec.WithWriter(o.Registry, o.Run, o.Log, func(writer plugins.Writer) error {
		info := plugins.TargetInfoOf(writer)
		if !info.Sync.IsOn {
			removes = ledger.RemovesRecentRows(info.Removal)
			return nil
		}
		settings, err := tablesync.SettingsOf(o.Spec, o.Registry)
		removes = settings.Deletes != rowsync.Keep
		return err
	})
	return removes, err
}

// refuseSecondCopies asks before an inbox appends the same rows twice. Files without rows are often equal, and do no harm.
func refuseSecondCopies(ctx context.Context, o Options, plan *job.Plan) error {
	if plan.NewFiles == nil || o.Spec.AnswerTo(question.SecondCopy) != "" {
		return nil
	}
	copies := slices.DeleteFunc(slices.Clone(plan.NewFiles.SecondCopies), func(f job.NamedFile) bool { return !plan.NewFiles.IsNew(f.Path) })
	if len(copies) == 0 {
		return nil
	}
	e := filesource.Evidence{Kind: question.SecondCopy}
	for _, f := range copies {
		e.Files = append(e.Files, f.Path)
	}
	if hasRows, err := haveRows(ctx, o, *plan, e.Files); !hasRows {
		return err
	}
	e.Refusal = job.NeedsPerson.Mark(fault.Fatal(plugins.ReasonChanged, remedy.Hint("%s; remove the file if it is only a copy", remedy.NothingChanged),
		"the target would get the same rows twice: the new file %s", copies[0]))
	return refuseEvidence(o, []filesource.Evidence{e})
}

var errHasRows = errors.New("a row is found")

// haveRows reports whether some of the new files would give the target a row.
func haveRows(ctx context.Context, o Options, plan job.Plan, paths []string) (bool, error) {
	chosen, files := filesource.FileSet{}, *plan.NewFiles
	for _, path := range paths {
		chosen.Add(path)
	}
	files.IsNew, plan.NewFiles = chosen.Has, &files
	o.inbox = nil
	err := (&Sketch{Plan: &plan}).ReadAll(ctx, o, func(b *plugins.Batch) error {
		if b.Rows > 0 {
			return errHasRows
		}
		return nil
	})
	if errors.Is(err, errHasRows) {
		return true, nil
	}
	return false, err
}
