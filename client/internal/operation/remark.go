package operation

import (
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Remark is what a plugin says about a plan. Grade is OK, NOTE, WARN or FAIL, and Key names a setting.
type Remark struct {
	// Grade is OK, NOTE, WARN or FAIL.
	Grade string `json:"grade"`
	// Key names the setting that it is about.
	Key string `json:"key,omitempty"`
	// Text is the remark itself.
	Text string `json:"message"`
	// Hint says what to do.
	Hint string `json:"hint,omitempty"`
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice `json:"advice,omitzero"`
	// Reason tells the kind of some remarks.
	Reason plugins.Reason `json:"reason,omitempty"`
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
