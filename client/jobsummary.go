package client

import (
	"cmp"
	"errors"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/yamltext"
	"github.com/weft-hadoop/weft/plugins"
)

// JobSummary is what a list shows of a job file.
type JobSummary struct {
	Name string
	// Source and Target are the names of connections, or else of plugins.
	Source, Target string
	// From and To are empty if the job cannot be loaded.
	From, To Endpoint
	// MayAppend says that no setting is known to keep a second run from adding the same rows again.
	MayAppend bool
	// Mistakes counts the errors of the file. NeedsParams says that a variable has no value, which is no mistake.
	Mistakes    int
	NeedsParams bool
}

// Summarize describes a job file, also one with mistakes. It returns nil for a text that is not meant as a job.
func (c *Client) Summarize(file string, text []byte) *JobSummary {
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
	o := &JobSummary{Source: side("reader"), Target: side("writer")}
	j, err := c.Load(file, LoadOptions{Text: append([]byte{}, text...)})
	problem, failed := errors.AsType[*Error](err)
	if !failed {
		o.Name, o.MayAppend = j.Name, c.mayAppend(j.spec)
		o.From, o.To = (*Spec)(j.spec).Endpoints()
		return o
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
