package web

import (
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/yamltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// treeOf returns as much of a job in JSON or YAML as can be read.
func treeOf(text []byte) *jsontree.Node {
	text = diag.PlainText(text)
	if yamltext.IsYAML(text) {
		text = yamltext.Read(text).JSON
	}
	root, _ := jsontree.Parse(text, jsontree.Lenient) // loading the job reports the mistakes
	return root
}

// defaultName returns the name of a job whose text has none.
func defaultName(file string) string {
	return strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
}

// writtenName returns "" if the text of a job has no name.
func writtenName(text string) string {
	if n := treeOf([]byte(text)).Get("name"); n != nil {
		return n.Text
	}
	return ""
}

var (
	yamlName = lazyregexp.New(`(?m)^["']?name["']?[ \t]*:[^\r\n]*`)
	yamlJob  = lazyregexp.New(`(?m)^["']?job["']?[ \t]*:`)
)

// withName returns the text of a draft with a name, and otherwise as it is. An unusual form of YAML stays unchanged.
func withName(text, name string) (string, error) {
	return withWrittenName(text, jobtext.Literal(name))
}

// withWrittenName is withName for a name as a file has it, perhaps with variables.
func withWrittenName(text, name string) (string, error) {
	t := jobtext.New(text)
	if !t.IsYAML() {
		err := t.Set(jobtext.Path{"name"}, name)
		return t.String(), err
	}
	line := "name: " + `"` + jsontree.Quote(name) + `"`
	if at := yamlName().FindStringIndex(text); at != nil {
		return text[:at[0]] + line + text[at[1]:], nil
	}
	if at := yamlJob().FindStringIndex(text); at != nil {
		return text[:at[0]] + line + "\n" + text[at[0]:], nil
	}
	return text, nil
}
