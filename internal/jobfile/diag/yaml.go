package diag

import (
	"bytes"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/yamltext"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
	"github.com/weft-hadoop/weft/plugins"
)

// NewOrigin returns the origin of a job or site file. Its Text is JSON, also if the file is YAML. If the YAML has
// mistakes, it returns only these.
func NewOrigin(file string, data []byte) (*Origin, []Diagnostic) {
	written := &Origin{File: file, Text: PlainText(data)}
	if !yamltext.IsYAML(written.Text) {
		return written, nil
	}
	document := yamltext.Read(written.Text)
	if len(document.Problems) > 0 {
		found := written.Diagnostics(SyntaxIssues(document.Problems, plugins.DialectNative))
		for i := range found { // it is unknown where a secret without quotes ends
			found[i].Source, found[i].Mark, found[i].MarkLength = "", 0, 0
		}
		return nil, found
	}
	written.Text = withoutSecrets(document)
	return &Origin{File: file, Text: document.JSON, yaml: document, written: written}, nil
}

// IsYAML reports whether Text is translated from YAML.
func (o *Origin) IsYAML() bool { return o.yaml != nil }

// withoutSecrets returns the YAML with stars for its secrets, which need not be on the line of their key.
func withoutSecrets(document *yamltext.Document) []byte {
	text := bytes.Clone(document.Text)
	root, _ := jsontree.Parse(document.JSON, jsontree.Standard) // the caller reports its problems
	hide := func(n *jsontree.Node, pointer, key string) {
		isSecret := secrettext.ResemblesKey(key) || strings.Contains(pointer, "/transform/keys")
		if !isSecret || n.Text == "" || secrettext.IsReference(n.Text) {
			return
		}
		at, end := document.Place(n.Start, n.End)
		if n.Kind == jsontree.String {
			at, end = document.Place(n.Start+1, n.End-1)
		}
		for ; at < end; at++ {
			if text[at] != '\n' {
				text[at] = '*'
			}
		}
	}
	jsontree.Visit(root, jsontree.String, "", "", hide)
	jsontree.Visit(root, jsontree.Number, "", "", hide)
	return text
}
