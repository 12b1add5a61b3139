package plan

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// chooseNewFiles sets Plan.NewFiles for a job with that setting. The later steps see only these files.
func chooseNewFiles(ctx context.Context, o Options, made *Result) (err error) {
	if !o.Spec.Setting.NewFiles {
		return refuseInboxSettings(o.Spec.Setting)
	}
	if o.Spec.Table != nil {
		return fault.Fatal(plugins.ReasonConfig, "give each table a job of its own", "a job with many tables cannot load only new files")
	}
	reader, err := o.Spec.NewReader(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	source := abilities.OfReader(reader).FileChooser
	if source == nil || o.Spec.Setting.CurrentRows {
		return fault.Fatal(plugins.ReasonConfig, "name a folder or a pattern of files as the source", "the job loads only new files, but its source is a table")
	}
	listed, missing := source.ListFiles(ctx)
	if plugins.ReasonOf(missing) == plugins.ReasonNotFound {
		listed = new(filesource.FileList)
	} else if missing != nil {
		return missing
	}
	files, warnings, err := jobledger.ChooseNewFiles(ctx, o.ledgerOptions(), source, listed)
	if err != nil {
		return err
	}
	if missing != nil && files.IsFirst { // the path may be mistyped
		return missing
	}
	made.Plan.NewFiles = files
	o.inbox.noteListing(listed, files)
	found := plugins.Finding{Severity: plugins.Note, Key: "newFiles", Text: fmt.Sprintf("%s, and %d loaded before", phrase.Plural(files.New, "new file"), files.Loaded)}
	if missing != nil { // the sender may have removed its old files
		found.Severity = plugins.Warn
		found.Text = "no file is loaded: " + missing.Error()
	}
	made.Findings = append(made.Findings, found)
	for _, note := range files.Notes() {
		made.Findings = append(made.Findings, plugins.Finding{Severity: plugins.Note, Key: "newFiles", Text: note[0] + ": " + note[1]})
	}
	made.Findings = append(made.Findings, warnings...)
	return nil
}

// refuseInboxSettings is for a job that reads all files.
func refuseInboxSettings(s job.Setting) error {
	key := "loadedFiles"
	if s.MinFileAge != 0 {
		key = "minFileAge"
	} else if s.LoadedFiles == "" {
		return nil
	}
	return fault.Fatal(plugins.ReasonConfig, remedy.Hint("add %s, or remove it", remedy.Setting("newFiles", "true")),
		"the job reads all files, so the setting %s has no effect", key)
}

// skipFilesWithoutRows treats the new files of an inbox as empty ones, if they have neither rows nor columns. They do not count
// as loaded yet. It returns false for a run that must also remove rows.
func skipFilesWithoutRows(made *Result) bool {
	if made.Plan.NewFiles == nil {
		return false
	}
	files := *made.Plan.NewFiles
	if !files.MayLeaveOut() || len(files.Replaced) > 0 {
		return false
	}
	made.Findings = append(made.Findings, plugins.Finding{Severity: plugins.Note, Key: "newFiles", Text: "no new file has a row"})
	files.New, files.Twins = 0, job.NamedFiles{}
	made.Plan.NewFiles = &files
	return true
}

// planWithoutFiles completes a plan that has no new file.
func planWithoutFiles(o Options, made *Result) error {
	made.Size = SizeOf(o.Spec.Setting, 0)
	return o.Spec.WithWriter(o.Registry, o.Run, o.Log, func(writer plugins.Writer) error {
		made.Guarantee, made.GuaranteeReason = GuaranteeOf(writer)
		made.Delivery = plugins.DeliveryOf(writer)
		return nil
	})
}
