package plugins

import (
	"encoding/binary"
	"encoding/json"
	"log/slog"
	"strings"
)

// Remedy is something that the user can do about an error or a finding: change a setting, or give a command.
// Each front end spells it in its own way, such as a flag of weft copy or a key of the job file.
type Remedy struct {
	// Kind says which setting or command it is.
	Kind RemedyKind `json:"kind"`
	// Key is the name of the setting in a job file, unless Kind implies it.
	Key string `json:"key,omitempty"`
	// Value is that setting's new value, or the value of a flag. A word in capitals stands for one that the user chooses.
	Value string `json:"value,omitempty"`
	// Table is the table that the remedy is for. It is empty for the whole job.
	Table string `json:"table,omitempty"`
	// Run is the run that a command continues.
	Run string `json:"run,omitempty"`
}

// RemedyKind is the kind of a Remedy. docs/reference/output-keys.md lists all kinds.
type RemedyKind string

// The kinds of remedies that most plugins need.
const (
	// RemedyReader: give the setting Key of the reader the Value.
	RemedyReader RemedyKind = "reader"
	// RemedyWriter: give the setting Key of the writer the Value.
	RemedyWriter RemedyKind = "writer"
	// RemedyResume: continue the Run.
	RemedyResume RemedyKind = "resume"
	// RemedyNewRun: start a new run, because this one cannot continue.
	RemedyNewRun RemedyKind = "new-run"
)

// AdvicePart is a piece of a hint.
type AdvicePart struct {
	// Text has the words of this piece of the hint. The texts of all pieces together are the hint.
	Text string `json:"text"`
	// Remedy is set if the words name one. A front end may then use other words.
	Remedy Remedy `json:"remedy,omitzero"`
	// NothingChanged is set if the words promise that the failed command has changed nothing.
	NothingChanged bool `json:"nothing_changed,omitempty"`
}

// Advice is a hint as data: a list of parts, whose texts together are the hint. It stands beside a field Hint, and counts
// only while that field has the same text. It is immutable and comparable. The zero value has no parts.
type Advice struct {
	// packed has the fields of each part, each after its length. A slice would make Finding and Error incomparable.
	packed string
}

// NewAdvice returns the advice with these parts.
func NewAdvice(parts ...AdvicePart) Advice {
	var packed []byte
	for _, p := range parts {
		packed = append(packed, 0)
		if p.NothingChanged {
			packed[len(packed)-1] = 1
		}
		for _, field := range p.fields() {
			packed = append(binary.BigEndian.AppendUint32(packed, uint32(len(*field))), *field...)
		}
	}
	return Advice{string(packed)}
}

func (p *AdvicePart) fields() []*string {
	r := &p.Remedy
	return []*string{&p.Text, (*string)(&r.Kind), &r.Key, &r.Value, &r.Table, &r.Run}
}

// Parts returns a new list of the parts.
func (a Advice) Parts() (parts []AdvicePart) {
	for rest := a.packed; rest != ""; {
		p := AdvicePart{NothingChanged: rest[0] == 1}
		rest = rest[1:]
		for _, field := range p.fields() {
			end := 4 + binary.BigEndian.Uint32([]byte(rest[:4]))
			*field, rest = rest[4:end], rest[end:]
		}
		parts = append(parts, p)
	}
	return parts
}

// Remedies returns the remedies that the parts name, in their order.
func (a Advice) Remedies() (remedies []Remedy) {
	for _, p := range a.Parts() {
		if p.Remedy.Kind != "" {
			remedies = append(remedies, p.Remedy)
		}
	}
	return remedies
}

// NothingChanged reports whether a part promises that the failed command has changed nothing.
func (a Advice) NothingChanged() bool {
	for _, p := range a.Parts() {
		if p.NothingChanged {
			return true
		}
	}
	return false
}

// String returns the hint.
func (a Advice) String() string {
	var text strings.Builder
	for _, p := range a.Parts() {
		text.WriteString(p.Text)
	}
	return text.String()
}

// Equal reports whether both have the same parts. Libraries that compare values in tests call it.
func (a Advice) Equal(other Advice) bool { return a == other }

// Fields returns the values for a pair of fields Hint and Advice. The second is zero if the advice has only words.
func (a Advice) Fields() (string, Advice) {
	if a.Remedies() == nil && !a.NothingChanged() {
		return a.String(), Advice{}
	}
	return a.String(), a
}

// LogValue implements slog.LogValuer. The advice can be the attribute "hint" of a warning.
func (a Advice) LogValue() slog.Value { return slog.StringValue(a.String()) }

// MarshalJSON implements json.Marshaler with the list of the parts.
func (a Advice) MarshalJSON() ([]byte, error) {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(a.Parts())
	return []byte(text.String()), err
}

// UnmarshalJSON implements json.Unmarshaler.
func (a *Advice) UnmarshalJSON(text []byte) error {
	var parts []AdvicePart
	err := json.Unmarshal(text, &parts)
	*a = NewAdvice(parts...)
	return err
}

// WithAdvice sets the fields Hint and Advice, and returns e.
func (e *Error) WithAdvice(a Advice) *Error {
	e.Hint, e.Advice = a.Fields()
	return e
}

// WithAdvice returns the finding with the fields Hint and Advice set.
func (f Finding) WithAdvice(a Advice) Finding {
	f.Hint, f.Advice = a.Fields()
	return f
}
