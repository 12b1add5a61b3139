package transform

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// hides reports whether a hidden column of the source has this name, in any case.
func (p *Program) hides(name string) bool {
	for i, c := range p.source {
		if p.isHidden[i] && strings.EqualFold(c.Name, name) {
			return true
		}
	}
	return false
}

func (p *Program) hidesAny() bool { return slices.Contains(p.isHidden, true) }

// rowOfSource returns a row of the source's batch as a JSON object, with a mask for each hidden value.
func (r *Reader) rowOfSource(row int) string {
	values := make([]plugins.Vector, len(r.o.Source))
	for i := range values {
		if from := &r.source.Columns[i]; r.program.isHidden[i] {
			values[i].Reset(plugins.KindString)
			values[i].AppendString(plugins.SecretMask)
		} else {
			values[i].Reset(from.Kind)
			values[i].Text = from.Text
			values[i].Append(from, row)
		}
	}
	return plugins.RawOf(r.o.Source, values, 0)
}

// hideUnread removes all that may be a hidden value from a row that the source has refused. In a line of a file any
// value may stand in any place, so neither the line nor the cause is shown.
func (r *Reader) hideUnread(e plugins.RowError) plugins.RowError {
	if r.o.OnlyFormats || !r.program.hidesAny() {
		return e
	}
	raw, isByColumn := r.maskedObject(e.Raw)
	e.Raw = raw
	e.Values = ""
	isKnown := slices.ContainsFunc(r.o.Source, named(e.Column))
	if isByColumn && isKnown && !r.program.hides(e.Column) && !(r.isConcealed && r.readsFiles()) {
		return e
	}
	e.Cause = "the reader's cause is not shown, because it may quote a hidden value"
	if e.Code == plugins.RowEncoding && r.readsFiles() {
		e.Cause += ". If the file is not damaged, name its character set with the setting encoding"
	}
	if e.Place != "" && !r.isConcealed {
		e.Cause = e.Place + ": " + e.Cause
	}
	if r.isConcealed || r.source.Places.IsEmpty() {
		e.Place = ""
	}
	return e
}

func (r *Reader) readsFiles() bool {
	_, ok := plugins.As[plugins.FileNamer](r.inner)
	return ok
}

// maskedObject returns the columns of a JSON object, with a mask for each hidden one. It returns false, and only a mask,
// for any other text. A line of a file may be JSON by chance, so it must have all columns.
func (r *Reader) maskedObject(raw string) (string, bool) {
	var members map[string]json.RawMessage
	if json.Unmarshal([]byte(raw), &members) != nil {
		return plugins.SecretMask, false
	}
	var parts []string
	for _, c := range r.o.Source {
		value, ok := members[c.Name]
		if !ok {
			continue
		}
		if r.program.hides(c.Name) {
			value = json.RawMessage(`"` + plugins.SecretMask + `"`)
		}
		name, _ := json.Marshal(c.Name) // a string always has a JSON form
		parts = append(parts, string(name)+":"+string(value))
	}
	if len(parts) == 0 || len(parts) < len(r.o.Source) && r.readsFiles() {
		return plugins.SecretMask, false
	}
	return "{" + strings.Join(parts, ",") + "}", true
}
