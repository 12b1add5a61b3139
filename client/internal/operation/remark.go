package operation

import (
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Remark is what a plugin says about a plan; see client.Remark.
type Remark struct {
	Grade  string
	Key    string
	Text   string
	Hint   string
	Advice plugins.Advice
	Reason plugins.Reason
}

// Remarks returns findings without secrets, and with their hints in the words of the front end.
func (op *Op) Remarks(list []plugins.Finding) []Remark {
	shown := make([]Remark, 0, len(list))
	for _, f := range list {
		r := Remark{Grade: f.Severity.String(), Key: f.Key, Text: op.Mask.Text(f.Text), Reason: f.Reason}
		r.Hint, r.Advice = op.FrontEnd().Respell(remedy.Masked(f.Hint, f.Advice, op.Mask.Text))
		shown = append(shown, r)
	}
	return shown
}
