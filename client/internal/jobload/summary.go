package jobload

import (
	"cmp"
	"errors"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/yamltext"
	"github.com/weft-hadoop/weft/plugins"
)

// Summary is what a list shows of a job file.
type Summary struct {
	Name string
	// Source and Target are the names of connections, or else of plugins.
	Source, Target string
	// From and To are empty if the job cannot be loaded.
	From, To route.Endpoint
	// Route names both with the selected tables, and has a star for each date. It is then empty too.
	Route string
	// MayAppend says that no setting is known to keep a second run from adding the same rows again.
	MayAppend bool
	// Mistakes counts the errors of the file. NeedsParams says that a variable has no value, which is no mistake.
	Mistakes    int
	NeedsParams bool
	Streams     []Stream
}

// SummaryOf describes a loaded job. It leaves out Source and Target, which only its text has.
func SummaryOf(env *operation.Env, j *Job) Summary {
	o := Summary{Name: j.Name, Route: route.Between(j.Spec), MayAppend: MayAppend(env, j.Spec), Streams: streamsOf(env, j.Spec)}
	o.From, o.To = route.Endpoints(j.Spec)
	return o
}

// Summarize describes a job file, also one with mistakes. It returns nil for a text that is not meant as a job.
func Summarize(env *operation.Env, file string, text []byte) *Summary {
	tree, marks := text, []string{`"job"`, `"content"`}
	if plain := diag.PlainText(text); yamltext.IsYAML(plain) {
		tree, marks = yamltext.Read(plain).JSON, []string{"job:", "content:"}
	}
	root, _ := jsontree.Parse(tree, jsontree.Lenient)
	at := func(path string) string {
		if n := root.At(path); n != nil && n.Kind == jsontree.String {
			return n.Text
		}
		return ""
	}
	side := func(name string) string {
		return cmp.Or(at("job.content[0]."+name+".connection"), at("job.content[0]."+name+".name"))
	}
	o := &Summary{Source: side("reader"), Target: side("writer")}
	j, err := Load(env, file, Options{Text: append([]byte{}, text...)})
	problem, failed := errors.AsType[*apierror.Error](err)
	if !failed {
		loaded := SummaryOf(env, j)
		loaded.Source, loaded.Target = o.Source, o.Target
		return &loaded
	}
	if !strings.Contains(string(text), marks[0]) || !strings.Contains(string(text), marks[1]) {
		return nil
	}
	o.Name = cmp.Or(at("name"), strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)))
	for _, d := range problem.Diagnostics {
		if d.Code == diag.CodeMissingVariable {
			o.NeedsParams = true
		} else if d.Severity == plugins.Fail {
			o.Mistakes++
		}
	}
	return o
}
