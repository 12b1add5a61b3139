package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/sessionzone"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// DirtyReplay says what ReplayDirty wrote.
type DirtyReplay struct {
	*DirtyExport
	// Job is the job file. Variables are the environment variables that it needs.
	Job       string   `json:"job"`
	Variables []string `json:"variables"`
	// Changed lists how the writer's settings differ from the original.
	Changed []string `json:"changed"`
	Command string   `json:"command"`
	// IsKept says that the .csv file existed, and was not changed.
	IsKept bool `json:"kept,omitempty"`
	// IsUnfinished says that the run has not succeeded, so it may refuse more rows.
	IsUnfinished bool `json:"unfinished,omitempty"`
}

// ReplayDirty exports dirty rows to a .csv file, unless that exists, and writes a job beside it that loads it into the
// same target. The default of file is RUN-dirty.csv, or RUN-TABLE-dirty.csv. If an existing file lacks dirty rows, they
// get a further file and job, and the error names both.
func (r *Run) ReplayDirty(ctx context.Context, file string, o DirtyOptions) (out *DirtyReplay, err error) {
	err = r.withDirtyRows(ctx, o, func(d *dirtyRun) (err error) {
		if d, err = d.oneTable(ctx); err != nil {
			return err
		}
		name := d.run
		if d.spec.Table != nil {
			name += "-" + job.ID(d.table.Name)
		}
		out, err = d.replay(ctx, cmp.Or(file, name+"-dirty.csv"), r.client.storedPasswords(), r.client.registry)
		return err
	})
	return out, err
}

// CanReplayDirty reports whether ReplayDirty takes the dirty rows of the selected table. It does not take those of a sync,
// because the next sync would undo the replay.
func (r *Run) CanReplayDirty(ctx context.Context) (can bool, err error) {
	err = r.withDirtyRows(ctx, DirtyOptions{}, func(d *dirtyRun) error {
		one, err := d.oneTable(ctx)
		can = err == nil && refuseReplayOfSync(one.spec) == nil
		return err
	})
	return can, err
}

// replayedRows describes the repaired dirty rows that a new read of the source could add a second time; "" if there are none.
// next is the job of that read.
func (r *openRun) replayedRows(ctx context.Context, next *job.Spec) (rows string, _ error) {
	if wasReplayed, err := r.folder.Notebook().Has(ctx, checkpoint.NoteReplayed); err != nil || !wasReplayed {
		return "", err
	}
	err := r.op.WithTarget(ctx, next, r.id, time.Time{}, func(ctx context.Context, writer plugins.Writer) error {
		target := plugins.TargetInfoOf(writer)
		if target.Removal.Extent != "" {
			return nil
		}
		if !target.Delivery.MovesFiles { // a table may be empty again, or take rows by their keys
			if kept, err := target.Duplicates(ctx, nil); err != nil || kept == "" {
				return err
			}
		}
		rows = "the rows that you have loaded with the job of weft dirty --replay"
		return nil
	})
	return rows, err
}

// storedPasswords returns the references of the named connections and of Draft.SetSecret, by their secrets.
func (c *Client) storedPasswords() map[string]string {
	var references []string
	files, _ := os.ReadDir(c.secretsFolder()) // without it there are none
	for _, f := range files {
		if f.Type().IsRegular() {
			references = append(references, "file:"+filepath.Join(c.secretsFolder(), f.Name()))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.config.Site.Latest().Connections)) {
		if text, ok := c.config.Site.Latest().Connections[name].Settings()["password"].(string); ok && len(jobfile.ReferencesIn(text)) > 0 && !jobfile.IsClear(text) {
			references = append(references, text)
		}
	}
	bySecret, world := make(map[string]string), job.ProcessEnvironment().WithStoredSecrets(c.secretsFolder())
	world.Getenv = c.config.Getenv
	for _, reference := range references {
		config, _ := json.Marshal([]string{reference}) // a text has no error
		open, _, _ := (&job.Spec{Writer: job.Side{Config: config}, Secrets: []string{"/writer/0"}}).Resolve(world)
		var secret []string
		if open == nil || json.Unmarshal(open.Writer.Config, &secret) != nil || secret[0] == "" {
			continue
		}
		if path, isFile := strings.CutPrefix(reference, "file:"); isFile {
			reference = "file:" + Literal(path)
		}
		bySecret[secret[0]] = reference
	}
	return bySecret
}

// referTo returns the run's job with a reference for each secret. The run folder has only the values, so a secret gets a
// stored reference that has the same value, or else a variable such as WRITER_PASSWORD.
func (d *dirtyRun) referTo(stored map[string]string) (*job.Spec, error) {
	references, err := d.spec.EncryptedSecrets()
	if err != nil {
		return nil, err
	}
	for pointer, secret := range references {
		references[pointer] = stored[secret]
	}
	spec, _, err := d.spec.Refer()
	if err != nil {
		return nil, err
	}
	return spec.Renewed(references)
}

func (d *dirtyRun) replay(ctx context.Context, file string, stored map[string]string, registry *plugins.Registry) (*DirtyReplay, error) {
	if err := refuseReplayOfSync(d.spec); err != nil {
		return nil, err
	}
	if filepath.Ext(file) != ".csv" {
		return nil, errcode.New(errcode.Usage, "--replay", errors.New("it needs a .csv file"))
	}
	file, err := filepath.Abs(file)
	if err != nil {
		return nil, errcode.New(errcode.Usage, "--export", err)
	}
	if d.discarded > 0 {
		return nil, usageError("--replay", fmt.Sprintf("nothing was written; weft resume %s --error-limit %d continues the run. Repeat this command after its end", d.run, d.count),
			"the run has discarded %s at its error limit, and reads such rows again when it continues", phrase.Plural(int(d.discarded), "dirty row"))
	}
	files, err := d.findReplayFiles(ctx, file)
	if err != nil {
		return nil, err
	}
	var written []*DirtyReplay
	for _, f := range files {
		out, err := d.writeReplay(ctx, f, stored, registry)
		if err != nil {
			return nil, err
		}
		written = append(written, out)
	}
	if len(written) > 1 {
		return nil, dividedReplayError(written, files[0].lacks)
	}
	return written[0], nil
}

// writeReplay writes the job of one file, and the file unless it exists.
func (d *dirtyRun) writeReplay(ctx context.Context, f replayFile, stored map[string]string, registry *plugins.Registry) (*DirtyReplay, error) {
	out := &DirtyReplay{DirtyExport: &DirtyExport{RunID: d.run, File: f.name, Without: f.without, Cut: f.cut},
		Job: replayJobOf(f.name), Changed: []string{}, IsKept: f.exists, IsUnfinished: !d.hasSucceeded}
	text, err := d.replayJob(out, stored, registry)
	if err != nil {
		return nil, err
	}
	if !f.exists {
		if err := removeIfEmpty(f.name); err != nil {
			return nil, errcode.New(errcode.Usage, "write "+f.name, err)
		}
		if out.DirtyExport, err = d.export(ctx, f.name); err != nil {
			return nil, err
		}
	}
	if f.exists || out.Rows > 0 {
		if err := d.folder.Notebook().Add(ctx, checkpoint.NoteReplayed); err != nil && !errors.Is(err, fs.ErrExist) {
			return nil, fmt.Errorf("note the replay in the run folder: %w", err)
		}
	}
	if err := os.WriteFile(out.Job, text, 0o600); err != nil {
		return nil, errcode.New(errcode.Usage, "write "+out.Job, err)
	}
	return out, nil
}

// replayJob is the job that loads the exported rows into the original's target.
func (d *dirtyRun) replayJob(out *DirtyReplay, stored map[string]string, registry *plugins.Registry) ([]byte, error) {
	spec, err := d.referTo(stored)
	if err != nil {
		return nil, err
	}
	writer, changes, err := onlyAddingRows(*spec, registry)
	if err != nil {
		return nil, err
	}
	out.Changed = append(out.Changed, changes...)
	for name := range referencedVariables(spec.Writer.Config) {
		out.Variables = append(out.Variables, name)
	}
	var columns []map[string]string
	for _, c := range d.plan.Columns {
		columns = append(columns, map[string]string{"name": c.Name, "type": fileType(c)})
	}
	content := map[string]any{
		"reader": map[string]any{"name": "csv", "parameter": map[string]any{"path": []string{out.File}, "header": true,
			"fieldDelimiter": ",", "quote": `"`, "nullFormat": "", "column": columns}},
		"writer": map[string]any{"name": spec.Writer.Plugin, "parameter": writer},
	}
	file := map[string]any{"job": map[string]any{"content": []any{content},
		"setting": map[string]any{"errorLimit": map[string]any{"record": 0}, "timezone": d.spec.Setting.Zone,
			sessionzone.Key: pick.If(sessionzone.IsUsedBy(d.spec.Writer.Plugin), d.spec.Setting.SessionZone, ""),
			"readAt":        cmp.Or(d.spec.Setting.ReadAt, d.plan.Created).UTC().Format(time.RFC3339Nano)}}}
	out.Command = "weft run " + out.Job
	if d.spec.Dialect == plugins.DialectNative {
		file["weft"], file["name"] = 1, d.spec.Name+"-replay"
	} else { // keep the dialect of the writer's settings
		out.Command += " --dialect " + string(d.spec.Dialect)
	}
	for _, name := range out.Variables {
		out.Command = name + "=... " + out.Command
	}
	var text bytes.Buffer
	enc := json.NewEncoder(&text)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	err = enc.Encode(file)
	return text.Bytes(), err
}

// referencedVariables are the variables that settings refer to.
func referencedVariables(config []byte) map[string]bool {
	names := make(map[string]bool)
	for _, part := range strings.Split(string(config), "${env:")[1:] {
		name, _, _ := strings.Cut(part, "}")
		names[name] = true
	}
	return names
}

// fileType is a column's type as jobs spell it for files.
func fileType(c plugins.Column) string {
	switch {
	case c.Kind == plugins.KindDecimal && c.Precision > 0:
		return fmt.Sprintf("decimal(%d,%d)", c.Precision, c.Scale)
	case c.Scale == plugins.AnyScale:
		return c.Kind.String() + "(6)"
	case c.Kind == plugins.KindTime || c.Kind == plugins.KindDatetime || c.Kind == plugins.KindTimestamp:
		return fmt.Sprintf("%s(%d)", c.Kind, c.Scale)
	}
	return c.Kind.String()
}
