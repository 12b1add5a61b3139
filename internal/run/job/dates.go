package job

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
)

// Dates says where a repeated job has dates of the clock. Each round resolves them anew, and stores its values with its job.
type Dates struct {
	// Zone is the time zone of the dates.
	Zone string `json:"zone"`
	// At is the time of the values. They hold at least until Until.
	At    time.Time `json:"at"`
	Until time.Time `json:"until"`
	// Texts has the parts of each text with a date, by its JSON pointer in the result of Spec.Datable. None is a secret.
	Texts map[string][]DatePart `json:"texts"`
}

// DatePart is a date in a text, or what stands between such dates.
type DatePart struct {
	// Value is the text of this part.
	Value string `json:"value"`
	// Variable is set for a date, such as "today:yyyy-MM-dd". Params has the parameters on which it depends.
	Variable string            `json:"variable,omitempty"`
	Params   map[string]string `json:"params,omitempty"`
}

// JoinParts returns the text of some parts.
func JoinParts(parts []DatePart) string {
	var text strings.Builder
	for _, part := range parts {
		text.WriteString(part.Value)
	}
	return text.String()
}

// HasTextsOf reports whether the texts of both differ only in the values of their dates. d may be nil.
func (d *Dates) HasTextsOf(other *Dates) bool {
	samePart := func(a, b DatePart) bool {
		return a.Variable == b.Variable && maps.Equal(a.Params, b.Params) && (a.Variable != "" || a.Value == b.Value)
	}
	return d != nil && d.Zone == other.Zone &&
		maps.EqualFunc(d.Texts, other.Texts, func(a, b []DatePart) bool { return slices.EqualFunc(a, b, samePart) })
}

// datable has the fields of a Spec whose dates follow the rounds.
type datable struct {
	Reader     json.RawMessage   `json:"reader"`
	Writer     json.RawMessage   `json:"writer"`
	Transforms []Transform       `json:"transform"`
	Rules      []Rule            `json:"tables"`
	Variables  map[string]string `json:"variables"`
}

// Datable returns the settings whose dates follow the rounds. A secret has the pointer that it has in Secrets.
func (s *Spec) Datable() (*jsontree.Node, error) {
	text, err := json.Marshal(datable{s.Reader.Config, s.Writer.Config, s.Transforms, s.Rules, s.Variables})
	if err != nil {
		return nil, err
	}
	root, problems := jsontree.Parse(text, jsontree.Standard)
	if jsontree.HasFatal(problems) {
		return nil, errors.New("the settings are not JSON")
	}
	return root, nil
}

// WithDates returns a copy of s with the values of d. It returns s itself if d is nil.
func (s *Spec) WithDates(d *Dates) (*Spec, error) {
	if d == nil {
		return s, nil
	}
	root, err := s.Datable()
	if err != nil {
		return nil, fmt.Errorf("set the dates of the job: %w", err)
	}
	jsontree.Visit(root, jsontree.String, "", "", func(n *jsontree.Node, pointer, _ string) {
		if parts, ok := d.Texts[pointer]; ok {
			n.Text = JoinParts(parts)
		}
	})
	var fields datable
	if err := json.Unmarshal(root.JSON(), &fields); err != nil {
		return nil, fmt.Errorf("set the dates of the job: %w", err)
	}
	dated := *s
	dated.Dates, dated.Reader.Config, dated.Writer.Config = d, fields.Reader, fields.Writer
	dated.Transforms, dated.Rules, dated.Variables = fields.Transforms, fields.Rules, fields.Variables
	return &dated, nil
}
