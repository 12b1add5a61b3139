package yamltext

import (
	"bytes"
	"errors"

	"go.yaml.in/yaml/v3"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// FromJSON writes a JSON text as YAML, with its keys in the same order.
func FromJSON(text []byte) ([]byte, error) {
	root, problems := jsontree.Parse(text, jsontree.Standard)
	if len(problems) > 0 {
		return nil, errors.New(problems[0].Text)
	}
	var out bytes.Buffer
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	if err := errors.Join(encoder.Encode(nodeOf(root)), encoder.Close()); err != nil {
		return nil, err
	}
	if !bytes.Equal(Read(out.Bytes()).JSON, root.JSON()) {
		return nil, errors.New("YAML would change a value: write numbers without an exponent, or save the job as JSON")
	}
	return out.Bytes(), nil
}

func nodeOf(n *jsontree.Node) *yaml.Node {
	out := &yaml.Node{Kind: yaml.ScalarNode, Value: n.Text}
	switch n.Kind {
	case jsontree.String:
		return textNode(n.Text)
	case jsontree.Null:
		out.Value = "null"
	case jsontree.Array:
		out.Kind = yaml.SequenceNode
	case jsontree.Object:
		out.Kind = yaml.MappingNode
	}
	for _, item := range n.Items {
		out.Content = append(out.Content, nodeOf(item))
	}
	for _, m := range n.Members {
		out.Content = append(out.Content, textNode(m.Key), nodeOf(m.Value))
	}
	return out
}

var (
	plainWord = lazyregexp.New(`^[\pL_/][\pL\w./:@-]*$`)
	typedWord = lazyregexp.New(`(?i)^(y|n|yes|no|on|off|true|false|null)$`)
)

// textNode has quotes unless every version of YAML reads it as text.
func textNode(text string) *yaml.Node {
	n := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text}
	if !plainWord().MatchString(text) || typedWord().MatchString(text) {
		n.Style = yaml.DoubleQuotedStyle
	}
	return n
}
