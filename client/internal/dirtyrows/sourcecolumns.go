package dirtyrows

import (
	"context"
	"encoding/json"
	"os"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

// A .csv file has the rows as the writer gets them. A line that the reader has refused has not passed the transforms, and cannot
// before its repair. So the file of a run with such a line has the columns of the source, and its job repeats the transform.

// chooseColumns sets d.passed if the file needs the columns of the source, and can have them. The options do not change that.
func (d *dirtyRun) chooseColumns(ctx context.Context) error {
	passed := d.passedColumns()
	if passed == nil {
		return nil
	}
	all := *d
	all.options = Options{}
	return all.eachRow(ctx, func(r dirty.Row) error {
		if r.Readable == "" {
			return nil
		}
		d.passed = passed
		return errEnough
	})
}

// passedColumns returns the value for d.passed; nil if the transforms hide a column, or if a replay would get other results.
func (d *dirtyRun) passedColumns() map[string]string {
	source := d.plan.Source
	isReadTwice := func(c plugins.Column) bool { return c.ReadAs != nil } // a job cannot say that
	if source == nil || !canRepeat(d.spec.Transforms) || slices.ContainsFunc(source, isReadTwice) {
		return nil
	}
	program, err := d.spec.SetColumns(&job.Plan{Run: d.plan.Run}, source)
	if err != nil || program == nil || len(program.Hidden()) > 0 { // the export counts the lines that it leaves out
		return nil
	}
	passed := map[string]string{}
	for i, c := range program.Columns {
		if from := program.Origins(i); len(from) == 1 && !from[0].IsComputed {
			passed[source[from[0].Source].Name] = c.Name
		}
	}
	return passed
}

// writtenSteps leaves out the steps that the loader adds.
func writtenSteps(steps transform.Steps) transform.Steps {
	return slices.DeleteFunc(slices.Clone(steps), func(s transform.Step) bool { return s.SnakeCase || s.Part != nil })
}

// canRepeat reports whether one "transform" does the same to a row, in whichever file it is.
func canRepeat(steps transform.Steps) bool {
	written := writtenSteps(steps)
	if len(written) == 0 {
		return true
	}
	s := written[0]
	namesOrigin := func(c transform.Computed) bool {
		e, err := expr.Parse(c.Expression)
		return err == nil && (e.Calls("source_file") || e.Calls("source_table") || e.Calls("source_schema"))
	}
	return len(written) == 1 && !s.IsSelect && s.Transformer == nil && !steps.FiltersByTime() && !steps.CallsUniqueMask() &&
		!slices.ContainsFunc(s.Columns, namesOrigin) && !namesOrigin(transform.Computed{Expression: s.Where})
}

// transformText is the "transform" of a job file.
type transformText struct {
	Where     string            `json:"where,omitempty"`
	Columns   columnsText       `json:"columns,omitempty"`
	Rename    map[string]string `json:"rename,omitempty"`
	Drop      []string          `json:"drop,omitempty"`
	Keep      []string          `json:"keep,omitempty"`
	Optional  []string          `json:"optional,omitempty"`
	Keys      map[string]string `json:"keys,omitempty"`
	SnakeCase bool              `json:"snakeCase,omitempty"`
}

// textOfSteps takes steps for which canRepeat is true.
func textOfSteps(steps transform.Steps) transformText {
	text := transformText{SnakeCase: steps.HasSnakeCase(), Rename: map[string]string{}}
	for _, s := range writtenSteps(steps) {
		text.Where, text.Columns, text.Keys = escapeVariables(s.Where), s.Columns, s.Keys
		text.Drop, text.Keep, text.Optional = s.Drop, s.Keep, s.Optional
		for _, r := range s.Rename {
			text.Rename[r.From] = r.To
		}
	}
	return text
}

func escapeVariables(expression string) string { return strings.ReplaceAll(expression, "${", "$${") }

// columnsText is an object whose members keep their order.
type columnsText []transform.Computed

// MarshalJSON implements json.Marshaler.
func (list columnsText) MarshalJSON() ([]byte, error) {
	text := []byte("{")
	for i, c := range list {
		if i > 0 {
			text = append(text, ',')
		}
		text = slices.Concat(text, dirty.JSON(c.Name), []byte(":"), dirty.JSON(escapeVariables(c.Expression)))
	}
	return append(text, '}'), nil
}

// hasSourceColumns reports whether a file has the columns of the source. One that exists may be older than the first refused line,
// which its job shows.
func (d *dirtyRun) hasSourceColumns(f replayFile) bool {
	var file struct {
		Job struct {
			Content []struct{ Transform json.RawMessage }
		}
	}
	text, err := os.ReadFile(replayJobOf(f.name))
	if f.exists && err == nil && json.Unmarshal(text, &file) == nil && len(file.Job.Content) == 1 && file.Job.Content[0].Transform == nil {
		return false
	}
	return d.passed != nil
}
