package cli

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/dirty"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

// dirtyFlags are the flags of `weft dirty`.
type dirtyFlags struct {
	runFolderFlags
	limit  int
	code   string
	export string
	replay bool
}

func newDirtyCommand(e *env) *cobra.Command {
	var f dirtyFlags
	cmd := &cobra.Command{
		Use:   "dirty RUN",
		Short: "Show, export or reload the rows that a run refused",
		Long: `Shows the dirty rows of a run, each of them once, however often the run was resumed.
It reads them from the run folder, until weft clean removes that.

--export FILE writes them to a .csv or .jsonl file. A .csv file has the columns of the
row first, then the reason. Rows that could not be read have no columns, and of values
above 4 KiB only the beginning is kept: such rows are only in a .jsonl file. A .csv file
holds exactly the data, so import its columns as text: spreadsheets execute values
such as =1+1.

--replay writes the .csv file, unless it exists, and a job that loads it into the same
target. Repair the rows in the file, then run that job. It takes passwords from
environment variables.`,
		Example: "  weft dirty orders-2026-03-01 --code too_long\n  weft dirty orders-2026-03-01 --export rows.jsonl\n  weft dirty orders-2026-03-01 --replay",
		GroupID: groupRun,
		Args:    oneArg(runName),
		RunE: func(cmd *cobra.Command, list []string) error {
			if err := f.check(); err != nil {
				return err
			}
			return e.withRunFolder(cmd.Context(), list[0], &f.runFolderFlags, func(ctx context.Context, folder checkpoint.Folder, run string) error {
				return e.dirtyRows(ctx, folder, run, &f)
			})
		},
	}
	f.add(cmd)
	flags := cmd.Flags()
	flags.IntVar(&f.limit, "limit", 20, "how many rows to show, or to export if given; 0 for all")
	flags.StringVar(&f.code, "code", "", "only rows with this reason, such as too_long")
	flags.StringVar(&f.export, "export", "", "write the rows to this file: .csv or .jsonl")
	flags.BoolVar(&f.replay, "replay", false, "write a job that loads the rows again")
	cmd.PreRun = func(cmd *cobra.Command, _ []string) {
		if (f.export != "" || f.replay) && !flags.Changed("limit") {
			f.limit = 0
		}
	}
	return cmd
}

func (f *dirtyFlags) check() error {
	ending := filepath.Ext(f.export)
	switch {
	case f.limit < 0:
		return errcode.New(errcode.Usage, fmt.Sprintf("--limit %d", f.limit), errors.New("want 0 or more"))
	case f.export != "" && ending != ".csv" && ending != ".jsonl":
		return errcode.New(errcode.Usage, "--export "+f.export, errors.New("want a file that ends in .csv or .jsonl"))
	case f.replay && ending == ".jsonl":
		return errcode.New(errcode.Usage, "--replay", errors.New("it needs a .csv file"))
	}
	return nil
}

// dirtyRun is a run whose dirty rows are asked for.
type dirtyRun struct {
	run    string
	folder checkpoint.Folder
	spec   *job.Spec // secrets in clear
	plan   *job.Plan
	units  []plugins.Manifest // accepted, with dirty rows
	count  int64              // of their dirty rows
	flags  *dirtyFlags
}

// dirtyRows shows, exports or replays the dirty rows of a run.
func (e *env) dirtyRows(ctx context.Context, folder checkpoint.Folder, run string, f *dirtyFlags) error {
	d := &dirtyRun{run: run, folder: folder, flags: f}
	var err error
	if d.spec, err = e.storedSpec(ctx, folder, run); errors.Is(err, fs.ErrNotExist) {
		return unknownRunError(run, fmt.Errorf("there is no run folder %s", folder.Dir), "weft list --all shows the runs that YARN knows; --staging DIR names another staging folder")
	} else if err != nil {
		return err
	}
	d.plan, err = folder.Plan(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		d.plan, err = &job.Plan{Run: run}, nil // it has not read a row yet
	}
	if err != nil {
		return err
	}
	state, err := checkpoint.ReadState(ctx, folder)
	if err != nil {
		return err
	}
	for _, u := range state.Units(len(d.plan.Splits)) {
		if u.DirtyFile != "" {
			d.units, d.count = append(d.units, u), d.count+u.Counters.RowsDirty
		}
	}
	switch {
	case f.replay:
		return e.replay(ctx, d)
	case f.export != "":
		return e.exportRows(ctx, d, f.export)
	}
	return e.showRows(ctx, d)
}

// eachRow calls do with the rows that the flags let through.
func (d *dirtyRun) eachRow(ctx context.Context, do func(dirty.Row) error) error {
	left := d.flags.limit
	for _, u := range d.units {
		err := dirty.Each(ctx, d.folder.FS, path.Join(d.folder.DirtyDir(), u.DirtyFile), func(r dirty.Row) error {
			if d.flags.code != "" && string(r.Code) != d.flags.code {
				return nil
			}
			if err := do(r); err != nil {
				return err
			}
			if left--; left == 0 {
				return errEnough
			}
			return nil
		})
		if errors.Is(err, errEnough) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// errEnough ends a listing at its limit.
var errEnough = errors.New("enough rows")

// shownRows is what the command prints with -o json.
type shownRows struct {
	RunID string      `json:"run_id"`
	Dirty int64       `json:"rows_dirty"`
	Rows  []dirty.Row `json:"rows"`
}

func (e *env) showRows(ctx context.Context, d *dirtyRun) error {
	shown := shownRows{RunID: d.run, Dirty: d.count, Rows: []dirty.Row{}}
	if err := d.eachRow(ctx, func(r dirty.Row) error { shown.Rows = append(shown.Rows, r); return nil }); err != nil {
		return err
	}
	if e.output == "json" {
		return e.printJSON(shown)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s in %s\n", plural(int(d.count), "dirty row"), d.run)
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for i, r := range shown.Rows {
		if i == 0 {
			fmt.Fprintln(w, "SPLIT\tROW\tCOLUMN\tCODE\tCAUSE\tAS READ")
		}
		fmt.Fprintf(w, "%d\t%s\t%s\t%s\t%s\t%s\n", r.Split, r.Position(), dashIfEmpty(oneLine(r.Column)), r.Code, shorten(oneLine(r.Cause), 80), shorten(asRead(&r), 120))
	}
	if err := w.Flush(); err != nil {
		return err
	}
	if rest := d.count - int64(len(shown.Rows)); rest > 0 && d.flags.code == "" {
		fmt.Fprintf(&b, "... and %d more: --limit 0 shows all\n", rest)
	}
	if _, err := fmt.Fprint(e.mask.Writer(e.stdout), b.String()); err != nil {
		return fmt.Errorf("print dirty rows: %w", err)
	}
	return nil
}

// asRead returns the original row on one line.
func asRead(r *dirty.Row) string {
	if r.Raw != "" {
		return oneLine(r.Raw)
	}
	return string(r.Value) // JSON is one line
}

// causeColumns follow the row's own columns and say why it was refused.
var causeColumns = []string{"weft_split", "weft_row", "weft_column", "weft_code", "weft_cause"}

// exportReport says what an export wrote.
type exportReport struct {
	RunID string `json:"run_id"`
	File  string `json:"file"`
	Rows  int64  `json:"rows"`
	// Without and Cut count the rows omitted from a .csv file: those without columns, and those with a
	// truncated value.
	Without int64 `json:"rows_without_columns"`
	Cut     int64 `json:"rows_cut"`
	// Formulas counts values of a .csv that a spreadsheet would execute.
	Formulas int64 `json:"formulas"`
}

func (e *env) exportRows(ctx context.Context, d *dirtyRun, file string) error {
	wrote, err := d.export(ctx, file)
	if err != nil {
		return err
	}
	if e.output == "json" {
		return e.printJSON(wrote)
	}
	return e.printText(wrote.String())
}

// String returns the report of the export.
func (w *exportReport) String() string {
	text := fmt.Sprintf("%s in %s\n", plural(int(w.Rows), "row"), w.File)
	if w.Without > 0 {
		text += fmt.Sprintf("%s could not be read, without columns: export to a .jsonl file to see them\n", plural(int(w.Without), "row"))
	}
	if w.Cut > 0 {
		text += fmt.Sprintf("%s left out, since only the beginning of a long value was kept: export to a .jsonl file to see them, and take the value from the source\n", plural(int(w.Cut), "row"))
	}
	if filepath.Ext(w.File) == ".csv" && w.Rows > 0 {
		text += "warning: spreadsheets execute values that begin with = + - @ or a tab as formulas; "
		if w.Formulas > 0 {
			text += fmt.Sprintf("this file has %s of that kind: import its columns as text\n", plural(int(w.Formulas), "value"))
		} else {
			text += "this file has none\n"
		}
	}
	return text
}

// cutMark is how plugins.CutRaw ends a text that it has cut.
const cutMark = "… (cut)"

// printText prints a text to standard output.
func (e *env) printText(text string) error {
	if _, err := fmt.Fprint(e.mask.Writer(e.stdout), text); err != nil {
		return fmt.Errorf("print dirty rows: %w", err)
	}
	return nil
}

// export writes the rows to a new file, readable by its owner only.
func (d *dirtyRun) export(ctx context.Context, name string) (wrote *exportReport, err error) {
	file, err := os.OpenFile(name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if errors.Is(err, fs.ErrExist) {
		problem := errcode.New(errcode.Usage, "--export "+name, errors.New("the file exists"))
		problem.Hint = "name another file, or remove it"
		return nil, problem
	}
	if err != nil {
		return nil, errcode.New(errcode.Usage, "--export "+name, err)
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	out := bufio.NewWriter(file)
	wrote = &exportReport{RunID: d.run, File: name}
	put := wrote.writeJSONLines(out)
	if filepath.Ext(name) == ".csv" {
		put = d.writeCSV(out, wrote)
	}
	if err := d.eachRow(ctx, put); err != nil {
		return nil, err
	}
	return wrote, out.Flush()
}

// writeJSONLines writes rows as they are stored in the run folder.
func (w *exportReport) writeJSONLines(out *bufio.Writer) func(dirty.Row) error {
	encoder := json.NewEncoder(out)
	encoder.SetEscapeHTML(false)
	return func(r dirty.Row) error {
		w.Rows++
		return encoder.Encode(r)
	}
}

// byteOrderMark tells spreadsheets that a file is UTF-8.
const byteOrderMark = "\ufeff"

// writeCSV writes rows as CSV with a header (RFC 4180): every value in quotes, NULL
// as nothing at all. The values are exactly the data, formulas included, since
// --replay loads them again.
func (d *dirtyRun) writeCSV(out *bufio.Writer, w *exportReport) func(dirty.Row) error {
	var names []string
	for _, c := range d.plan.Columns {
		names = append(names, c.Name)
	}
	header := make([]*string, 0, len(names)+len(causeColumns))
	for _, name := range append(append([]string{}, names...), causeColumns...) {
		header = append(header, &name)
	}
	begun := false
	return func(r dirty.Row) error {
		if !begun {
			begun = true
			_, _ = out.WriteString(byteOrderMark) // out keeps the error
			if err := writeRecord(out, header); err != nil {
				return err
			}
		}
		fields := r.Fields()
		if fields == nil {
			w.Without++
			return nil
		}
		cut := false
		record := make([]*string, 0, len(header))
		for i, name := range names {
			value := fields[name]
			if value != nil && d.plan.Columns[i].Kind == plugins.KindTimestamp { // kept in UTC, which a text does not say
				instant := *value + "Z"
				value = &instant
			}
			cut = cut || value != nil && strings.HasSuffix(*value, cutMark)
			record = append(record, value)
		}
		if cut { // a replay would load the truncated value
			w.Cut++
			return nil
		}
		split, position, code := fmt.Sprint(r.Split), r.Position(), string(r.Code)
		w.Rows++
		record = append(record, &split, &position, &r.Column, &code, &r.Cause)
		for _, value := range record {
			if value != nil && isFormula(*value) {
				w.Formulas++
			}
		}
		return writeRecord(out, record)
	}
}

// isFormula reports whether a spreadsheet would execute a value.
func isFormula(value string) bool {
	if value == "" || !strings.Contains("=+-@\t\r", value[:1]) {
		return false
	}
	_, err := strconv.ParseFloat(value, 64)
	return err != nil // -5 is a number
}

// writeRecord writes one line.
func writeRecord(out *bufio.Writer, values []*string) error {
	var line []byte
	for i, value := range values {
		if i > 0 {
			line = append(line, ',')
		}
		if value != nil {
			line = append(append(append(line, '"'), strings.ReplaceAll(*value, `"`, `""`)...), '"')
		}
	}
	_, err := out.Write(append(line, '\n'))
	return err
}

// replayReport says what --replay wrote.
type replayReport struct {
	*exportReport
	// Job is the job file. Variables are the environment variables that it needs.
	Job       string   `json:"job"`
	Variables []string `json:"variables"`
	// Changed lists how the writer's settings differ from the original.
	Changed []string `json:"changed"`
	Command string   `json:"command"`
}

// replay writes the rows, unless their file is there, and a job that loads it.
func (e *env) replay(ctx context.Context, d *dirtyRun) error {
	file, err := filepath.Abs(cmp.Or(d.flags.export, d.run+"-dirty.csv"))
	if err != nil {
		return errcode.New(errcode.Usage, "--export", err)
	}
	out := replayReport{exportReport: &exportReport{RunID: d.run, File: file}, Job: strings.TrimSuffix(file, ".csv") + "-replay.json", Changed: []string{}}
	if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
		if out.exportReport, err = d.export(ctx, file); err != nil {
			return err
		}
	}
	text, err := d.replayJob(&out)
	if err != nil {
		return err
	}
	if err := os.WriteFile(out.Job, text, 0o600); err != nil {
		return errcode.New(errcode.Usage, "write "+out.Job, err)
	}
	if e.output == "json" {
		return e.printJSON(out)
	}
	return e.printText(out.String())
}

// String returns the report and the next steps.
func (r *replayReport) String() string {
	var b strings.Builder
	if r.Rows+r.Without+r.Cut > 0 {
		b.WriteString(r.exportReport.String())
	} else {
		fmt.Fprintf(&b, "%s exists and was not changed\n", r.File)
	}
	for _, text := range r.Changed {
		fmt.Fprintf(&b, "changed: %s\n", text)
	}
	fmt.Fprintf(&b, "repair the rows in %s, then: %s\n", r.File, r.Command)
	return b.String()
}

// replayJob is the job that loads the exported rows into the original's target.
func (d *dirtyRun) replayJob(out *replayReport) ([]byte, error) {
	spec, _, err := d.spec.Refer()
	if err != nil {
		return nil, err
	}
	writer := make(map[string]json.RawMessage)
	if err := json.Unmarshal(spec.Writer.Config, &writer); err != nil {
		return nil, fmt.Errorf("read settings of the writer: %w", err)
	}
	out.onlyAddRows(writer)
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
		"setting": map[string]any{"errorLimit": map[string]any{"record": 0}, "timezone": d.spec.Setting.Zone}}}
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

// onlyAddRows removes the settings that would undo the original load: preSql, postSql, and modes
// that replace existing rows.
func (r *replayReport) onlyAddRows(writer map[string]json.RawMessage) {
	for key, value := range writer {
		switch name := strings.ToLower(key); {
		case name == "presql" || name == "postsql" || name == "staging":
			delete(writer, key)
			r.Changed = append(r.Changed, key+" was removed")
		case name == "mode" && string(value) == `"staging"`:
			writer[key] = json.RawMessage(`"direct"`)
			r.Changed = append(r.Changed, key+" is now direct, not staging: the rows are added to the table")
		case name == "writemode":
			mode := strings.ToLower(strings.Trim(string(value), `"`))
			if mode == "overwrite" || mode == "truncate" || mode == "nonconflict" {
				writer[key] = json.RawMessage(`"append"`)
				r.Changed = append(r.Changed, fmt.Sprintf("%s is now append, not %s: the rows are added to the existing ones", key, mode))
			}
		}
	}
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
	case c.Kind == plugins.KindTime || c.Kind == plugins.KindDatetime || c.Kind == plugins.KindTimestamp:
		return fmt.Sprintf("%s(%d)", c.Kind, c.Scale)
	}
	return c.Kind.String()
}
