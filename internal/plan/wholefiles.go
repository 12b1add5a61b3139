package plan

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// A file arrives completely or not at all. Most targets show no row before the commit anyway, and a database gets a staging
// table for that. An inbox leaves its bad files out of the plan, so that the others arrive.

var _ job.FileStagingWriter = (*sqltarget.Writer)(nil)

// planFileStaging sets Plan.FileStaging for an inbox, and for a copy of files into a target that must be empty. It follows Map.
func planFileStaging(ctx context.Context, o Options, made *Result, writer *abilities.Writer) (err error) {
	plan, spec := made.Plan, o.Spec
	isOwnJob := !spec.IsOfOtherTool()
	isFirstCopy := plan.NeedsEmptyTarget(spec) && o.Start == nil && !spec.ReadsPipe()
	if writer.FileStager == nil || !isOwnJob || !plugins.DeliveryOf(writer).IsDirect() || plan.NewFiles == nil && !isFirstCopy {
		return nil
	}
	reader, err := spec.NewReader(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	if abilities.OfReader(reader).FileChooser == nil {
		return nil
	}
	obstacle, err := writer.FileStager.FindStagingObstacle(ctx, o.Root != nil)
	if err != nil {
		return err
	}
	if obstacle != "" {
		made.addFindings([]plugins.Finding{{Severity: plugins.Note, Key: "table", Text: "a failed run can leave a part of a file in the table: " + obstacle}})
		return nil
	}
	plan.FileStaging = job.StageRows
	if o.Discarded != nil && o.Discarded.TriesRows {
		plan.FileStaging = job.StageTriedRows
	}
	writer.FileStager.StageFiles(plan.FileStaging == job.StageTriedRows)
	return nil
}

// inbox has the choice of new files, for all plans that one call of Make tries.
type inbox struct {
	// chosen is nil until the ledger has been asked.
	chosen   *job.NewFiles
	findings []plugins.Finding
	// paths are those of the new files. isOrdered says that a later one may overwrite rows of an earlier one.
	paths     []string
	isOrdered bool
	// bad are left out. only, if not nil, has the files of a probe.
	bad  []job.BadFile
	only []string
}

// chooseGoodFiles sets Plan.NewFiles for a job with that setting, without the bad files.
func chooseGoodFiles(ctx context.Context, o Options, made *Result) (err error) {
	in := o.inbox
	if in.chosen == nil {
		if err := chooseNewFiles(ctx, o, made); err != nil || made.Plan.NewFiles == nil {
			return err
		}
		err := o.Spec.WithWriter(o.Registry, o.Run, o.Log, func(writer plugins.Writer) error {
			in.isOrdered = plugins.DeliveryOf(writer).Repeat == plugins.RepeatMerges
			return nil
		})
		if err != nil {
			return err
		}
		in.chosen, in.findings = made.Plan.NewFiles, made.Findings
	}
	in.chosen.JoinsByName = o.joinsFiles
	made.Findings = slices.Clone(in.findings)
	made.Plan.NewFiles, err = in.newFiles()
	return err
}

// noteListing keeps the paths of the chosen files, in the order of the alphabet.
func (in *inbox) noteListing(listed *filesource.FileList, chosen *job.NewFiles) {
	for f := range listed.All() {
		if chosen.IsNew(f.Path()) {
			in.paths = append(in.paths, f.Path())
		}
	}
	slices.Sort(in.paths)
}

// remaining returns the files that a plan reads.
func (in *inbox) remaining() (paths []string) {
	if in.only != nil {
		return in.only
	}
	isBad := map[string]bool{}
	for _, f := range in.bad {
		isBad[f.Path] = true
	}
	for _, path := range in.paths {
		if !isBad[path] {
			paths = append(paths, path)
		} else if in.isOrdered {
			break
		}
	}
	return paths
}

// newFiles returns Plan.NewFiles.
func (in *inbox) newFiles() (*job.NewFiles, error) {
	files := *in.chosen
	files.BadFiles = slices.DeleteFunc(slices.Clone(in.bad), func(f job.BadFile) bool { return !slices.Contains(in.paths, f.Path) })
	if len(files.BadFiles) == 0 && in.only == nil || !files.MayLeaveOut() {
		return in.chosen, nil
	}
	isRead := map[string]bool{}
	for _, path := range in.remaining() {
		isRead[path] = true
	}
	files.IsNew = func(path string) bool { return isRead[path] }
	files.New, files.Bad = len(isRead), len(files.BadFiles)
	files.Behind = len(in.paths) - files.New - files.Bad
	if files.New > 0 {
		return &files, nil
	}
	first := files.BadFiles[0]
	return nil, fault.OfFile(first.Path, fault.Fatal(first.Reason, "no file is loaded. Mend or remove each bad file, and the next run goes on", "%s", DescribeBadFiles(&files)))
}

// makeWithoutBadFiles plans again if some files of an inbox cannot be loaded, while others can.
func makeWithoutBadFiles(ctx context.Context, o Options) (*Result, error) {
	in := new(inbox)
	if o.Discarded != nil {
		in.bad = slices.Clone(o.Discarded.BadFiles)
	}
	o.inbox = in
	for {
		made, err := makeWithoutRefusedFiles(ctx, o)
		if err != nil || !o.ScansKeys || !changesColumnsForInbox(made) {
			return made, err
		}
		bad, err := readForBadFiles(ctx, o, made.Plan)
		if err != nil {
			return nil, err
		}
		if len(bad) == 0 {
			return made, nil
		}
		in.bad = append(in.bad, bad...)
	}
}

// makeWithoutRefusedFiles leaves out the files that cannot be planned alone, and then those that do not go with the others.
func makeWithoutRefusedFiles(ctx context.Context, o Options) (*Result, error) {
	in := o.inbox
	made, failure := makeOrConvert(ctx, o)
	if !in.mayBlameSomeFiles(failure) {
		return made, failure
	}
	search := &badFileSearch{o: o}
	if err := search.divide(ctx, in.remaining()); err != nil {
		return nil, err
	}
	in.bad = append(in.bad, search.bad...)
	if !search.hasGoodFile || len(in.remaining()) == 0 {
		return nil, failure
	}
	if len(search.bad) > 0 {
		made, failure = makeOrConvert(ctx, o)
	}
	if !in.mayBlameSomeFiles(failure) || !in.mayHaveOddFiles(failure) {
		return made, failure
	}
	odd, err := search.findOddFiles(ctx, in.remaining())
	if len(odd) == 0 || err != nil {
		return nil, cmp.Or(err, failure)
	}
	in.bad = append(in.bad, odd...)
	return makeOrConvert(ctx, o)
}

// mayBlameSomeFiles reports whether a plan with fewer files may succeed. The guards of masks must see all files,
// and a file that is left out as a bad one could not ask its question.
func (in *inbox) mayBlameSomeFiles(failure error) bool {
	return failure != nil && in.chosen != nil && in.chosen.MayLeaveOut() && fault.MayComeFromFile(failure) &&
		plugins.ReasonOf(failure) != plugins.ReasonHiddenValues && !isEvidence(failure) && len(in.remaining()) > 1
}

// keepRowsOfUnreadFiles limits NewFiles.Replaced to the files of the splits. So a changed file that is bad keeps its old rows.
func keepRowsOfUnreadFiles(plan *job.Plan) error {
	if plan.NewFiles == nil || len(plan.NewFiles.Replaced) == 0 {
		return nil
	}
	replaced := map[string]job.FileRows{}
	for _, split := range plan.Splits {
		pieces, err := filesource.ParseFiles(split.Data)
		if err != nil {
			return err
		}
		for _, piece := range pieces {
			if old, isReplaced := plan.NewFiles.Replaced[piece.Path()]; isReplaced {
				replaced[piece.Path()] = old
			}
		}
	}
	plan.NewFiles.Replaced = replaced
	return nil
}

// badFileSearch finds the files that cannot be planned even alone, by bisection.
type badFileSearch struct {
	o           Options
	bad         []job.BadFile
	hasGoodFile bool
}

// mostBadFilesInARow ends a search that finds no good file. The job itself is to blame then.
const mostBadFilesInARow = 50

// divide searches both halves of some files that cannot be planned together.
func (s *badFileSearch) divide(ctx context.Context, paths []string) error {
	for _, half := range [][]string{paths[:len(paths)/2], paths[len(paths)/2:]} {
		if !s.hasGoodFile && len(s.bad) >= mostBadFilesInARow {
			return nil
		}
		switch err := s.probe(ctx, half); {
		case err == nil:
			s.hasGoodFile = true
		case !fault.MayComeFromFile(err) || ctx.Err() != nil:
			return err
		case len(half) == 1:
			s.bad = append(s.bad, BadFileOf(half[0], err.Error(), plugins.ReasonOf(err), remedy.OfError(err)))
		default:
			if err := s.divide(ctx, half); err != nil {
				return err
			}
		}
	}
	return nil
}

// probe plans some files, and changes nothing.
func (s *badFileSearch) probe(ctx context.Context, paths []string) error {
	o, in := s.o, *s.o.inbox
	in.only = paths
	o.inbox = &in
	o.Root, o.SourceDigest, o.MayLoadAgain = nil, nil, false
	o.Log = slog.New(slog.DiscardHandler)
	_, err := makeOrConvert(ctx, o)
	return err
}

// BadFileOf describes a file that cannot be read. Its cause begins with the path, unless it has that already.
func BadFileOf(path, cause string, reason plugins.Reason, hint plugins.Advice) job.BadFile {
	if shown := strings.TrimPrefix(path, "file://"); !strings.Contains(cause, shown) {
		cause = shown + ": " + cause
	}
	return job.BadFile{Path: path, Cause: cause, Reason: reason, Hint: hint}
}

// DescribeBadFiles is the cause of a run that has left files out.
func DescribeBadFiles(n *job.NewFiles) string {
	const shown = 5
	var causes []string
	for _, f := range n.BadFiles[:min(len(n.BadFiles), shown)] {
		causes = append(causes, f.Cause)
	}
	text := "the run has left out " + phrase.Plural(len(n.BadFiles), "bad file")
	if n.Behind > 0 {
		text += ", and " + phrase.Plural(n.Behind, "later file") + " of the upsert"
	}
	return text + ": " + strings.Join(causes, "; ")
}
