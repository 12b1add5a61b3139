package dirtyrows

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

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// Replayed says what Replay wrote.
type Replayed struct {
	*Exported
	// Job is the job file. Variables are the environment variables that it needs.
	Job       string   `json:"job"`
	Variables []string `json:"variables"`
	// Changed lists how the writer's settings differ from the original.
	Changed []string `json:"changed"`
	// Command loads the corrected rows.
	Command string `json:"command"`
	// IsKept says that the .csv file existed, and was not changed.
	IsKept bool `json:"kept,omitempty"`
	// IsUnfinished says that the run has not succeeded, so it may refuse more rows.
	IsUnfinished bool `json:"unfinished,omitempty"`
}

// Replay exports dirty rows to a .csv file, unless that exists, and writes a job beside it that loads it into the
// same target. The default of file is RUN-dirty.csv, or RUN-TABLE-dirty.csv. If an existing file lacks dirty rows, they
// get a further file and job, and the error names both.
func Replay(ctx context.Context, r *runhandle.Run, file string, o Options) (out *Replayed, err error) {
	err = withDirtyRows(ctx, r, o, func(d *dirtyRun) (err error) {
		if d, err = d.tableOfFile(ctx); err != nil {
			return err
		}
		name := d.run
		if d.spec.Table != nil {
			name += "-" + job.ID(d.table.Name)
		}
		out, err = d.replay(ctx, cmp.Or(file, name+"-dirty.csv"), r.Env.StoredPasswords(), r.Env.Registry)
		return err
	})
	return out, err
}

// CanReplay reports whether Replay takes the dirty rows of the selected table.
func CanReplay(ctx context.Context, r *runhandle.Run) (can bool, err error) {
	err = withDirtyRows(ctx, r, Options{}, func(d *dirtyRun) error {
		one, err := d.oneTable(ctx)
		can = err == nil && refuseReplayOfSync(one.spec) == nil
		return err
	})
	return can, err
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

func (d *dirtyRun) replay(ctx context.Context, file string, stored map[string]string, registry *plugins.Registry) (*Replayed, error) {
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
		return nil, apierror.Usage("--replay", fmt.Sprintf("nothing was written; weft resume %s --error-limit %d continues the run. Repeat this command after its end", d.run, d.count),
			"the run has discarded %s at its error limit, and reads such rows again when it continues", phrase.Plural(int(d.discarded), "dirty row"))
	}
	files, err := d.findReplayFiles(ctx, file)
	if err != nil {
		return nil, err
	}
	var written []*Replayed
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
func (d *dirtyRun) writeReplay(ctx context.Context, f replayFile, stored map[string]string, registry *plugins.Registry) (*Replayed, error) {
	f.leftOut.RunID, f.leftOut.File = d.run, f.name
	out := &Replayed{Exported: &f.leftOut, Job: replayJobOf(f.name), Changed: []string{}, IsKept: f.exists, IsUnfinished: !d.hasSucceeded}
	text, err := d.replayJob(out, d.hasSourceColumns(f), stored, registry)
	if err != nil {
		return nil, err
	}
	if !f.exists {
		if err := removeIfEmpty(f.name); err != nil {
			return nil, errcode.New(errcode.Usage, "write "+f.name, err)
		}
		if out.Exported, err = d.export(ctx, f.name); err != nil {
			return nil, err
		}
		if out.Rows == 0 && out.Without > 0 {
			_ = os.Remove(f.name) // it has only a header
			return nil, apierror.Usage("--replay", "correct the source, and load such rows from there. An export as JSON Lines shows where they are",
				"there is nothing to replay: %s", strings.Join(out.Gaps(), "; "))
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

// replayJob returns the job that loads the exported rows into the original's target.
func (d *dirtyRun) replayJob(out *Replayed, ofSource bool, stored map[string]string, registry *plugins.Registry) ([]byte, error) {
	spec, err := d.referTo(stored)
	if err != nil {
		return nil, err
	}
	writer, changes, err := onlyAddingRows(*spec, registry)
	if err != nil {
		return nil, err
	}
	out.Changed = append(out.Changed, changes...)
	var columns []map[string]string
	for _, c := range d.columns(ofSource) {
		columns = append(columns, map[string]string{"name": c.Name, "type": fileType(c)})
	}
	content := map[string]any{
		"reader": map[string]any{"name": "csv", "parameter": map[string]any{"path": []string{out.File}, "header": true,
			"fieldDelimiter": ",", "quote": `"`, "nullFormat": "", "column": columns}},
		"writer": map[string]any{"name": spec.Writer.Plugin, "parameter": writer},
	}
	references := []byte(spec.Writer.Config)
	if ofSource {
		steps := textOfSteps(spec.Transforms)
		content["transform"], references = steps, slices.Concat(references, dirty.JSON(steps.Keys))
	}
	out.Variables = slices.Sorted(maps.Keys(referencedVariables(references)))
	file := map[string]any{"job": map[string]any{"content": []any{content},
		"setting": map[string]any{"errorLimit": map[string]any{"record": 0}, "timezone": d.spec.Setting.Zone,
			jobsetting.SessionZoneKey: pick.If(d.spec.WriterTraits(registry).SetsSessionZone, d.spec.Setting.SessionZone, ""),
			"readAt":                  cmp.Or(d.spec.Setting.ReadAt, d.plan.Created).UTC().Format(time.RFC3339Nano)}}}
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

// referencedVariables returns the variables that settings refer to.
func referencedVariables(config []byte) map[string]bool {
	names := make(map[string]bool)
	for _, part := range strings.Split(string(config), "${env:")[1:] {
		name, _, _ := strings.Cut(part, "}")
		names[name] = true
	}
	return names
}

// fileType returns a column's type as jobs spell it for files.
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
