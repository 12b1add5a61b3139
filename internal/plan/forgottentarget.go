package plan

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A shell makes "weft copy north.csv south.csv --replace" of "weft copy *.csv --replace", in which the user has forgotten the
// target. The second file is then the only copy of its rows.

// refuseForgottenTarget asks before a command replaces a file that seems to be a second source: one pattern selects exactly
// both files, they have the same columns, and the ledger knows no load into the second one.
func refuseForgottenTarget(ctx context.Context, o Options, source withSource) error {
	target := neighbourOfSource(o.Spec)
	if target == "" || o.Root == nil || o.Spec.Permits(question.ForeignRows) { // only a run can ask the ledger of a single file
		return nil
	}
	if removal, err := o.Spec.Removal(o.Registry); removal.Extent == "" {
		return err
	}
	isKnown := true
	err := jobledger.With(ctx, o.ledgerOptions(), func(t *jobledger.Target) error {
		head, err := t.Read(ctx)
		isKnown = err == nil && slices.ContainsFunc(head.Loads, func(l ledger.Load) bool { return l.State == ledger.Committed })
		return err
	})
	if isKnown || err != nil || !hasColumns(ctx, o, target, source.sourceColumns) {
		return err
	}
	return question.ForeignRows.About(filepath.Base(target)).Mark(fault.Fatal(plugins.ReasonForeignRows,
		remedy.Hint("%s; add the target at the end, and put the pattern in quotes. To replace that file, give it as file://%s", remedy.NothingChanged, target),
		"%s may be the last of the sources: it has the same columns, and weft does not remember writing it", target))
}

// neighbourOfSource returns the path of the target if a shell may have made both arguments of weft copy of one pattern; otherwise "".
func neighbourOfSource(spec *job.Spec) string {
	locations, _, _ := strings.Cut(spec.Arguments, " --")
	paths, writer := gjson.GetBytes(spec.Reader.Config, "path").Array(), gjson.ParseBytes(spec.Writer.Config)
	if !strings.HasPrefix(locations, job.CopyArgument) || strings.Contains(locations, "://") || len(paths) != 1 {
		return ""
	}
	folder, first := filepath.Split(paths[0].String())
	second := writer.Get("singleFile").String()
	isSorted := first < second || strings.ToLower(first) < strings.ToLower(second) // the locale decides
	if filepath.Clean(folder) != filepath.Clean(writer.Get("path").String()) || filepath.Ext(first) != filepath.Ext(second) || !isSorted {
		return ""
	}
	entries, _ := os.ReadDir(filepath.Clean(folder)) // a shell could not have listed it either
	prefix, suffix := commonEnds(first, second)
	entries = slices.DeleteFunc(entries, func(e os.DirEntry) bool {
		return !strings.HasPrefix(e.Name(), prefix) || !strings.HasSuffix(e.Name(), suffix) || strings.HasPrefix(e.Name(), ".")
	})
	if len(entries) != 2 || !slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() == second }) {
		return ""
	}
	target, _ := filepath.Abs(filepath.Join(folder, second)) // the folder has just been listed
	return target
}

// commonEnds returns the two parts of the narrowest pattern with one star that matches two names.
func commonEnds(a, b string) (prefix, suffix string) {
	head, tail, shorter := 0, 0, min(len(a), len(b))
	for head < shorter && a[head] == b[head] {
		head++
	}
	for head+tail < shorter && a[len(a)-1-tail] == b[len(b)-1-tail] {
		tail++
	}
	return a[:head], a[len(a)-tail:]
}

// hasColumns reports whether the job's reader finds columns of these names in another file. A file that it cannot read has none.
func hasColumns(ctx context.Context, o Options, path string, columns []plugins.Column) bool {
	var settings map[string]any
	if json.Unmarshal(o.Spec.Reader.Config, &settings) != nil {
		return false
	}
	settings["path"] = []string{path}
	other := *o.Spec
	other.Reader.Config, _ = json.Marshal(settings) // it comes from JSON
	other.Transforms, o.Spec = nil, &other
	found, err := describe(ctx, o, &Result{Plan: &job.Plan{Run: o.Run}})
	return err == nil && slices.EqualFunc(found, columns, func(a, b plugins.Column) bool { return a.Name == b.Name })
}
