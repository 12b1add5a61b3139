package job

import (
	"encoding/json"
	"maps"

	"github.com/weft-hadoop/weft/plugins"
)

// IsDataOnly reports whether the job syncs only rows, into tables that an application has created.
func (s *Spec) IsDataOnly() bool {
	var writer struct{ DataOnly bool }
	return json.Unmarshal(s.Writer.Config, &writer) == nil && writer.DataOnly
}

// WithTargetSpelled returns a table of an SQL writer whose target has exactly this spelling in the place of {table}.
func (s *Spec) WithTargetSpelled(registry *plugins.Registry, t Table, name string) (Table, error) {
	keepsCase := Edits{"/names": json.RawMessage(`"keep"`)}
	writer, err := s.Writer.edited(s.Rules[t.Rule].Writer, keepsCase)
	if err != nil {
		return t, err
	}
	if t.Writer, t.Target, err = s.NameTarget(registry, writer, plugins.Table{Schema: t.Sources[0].Schema, Name: name}); err != nil {
		return t, err
	}
	maps.Copy(t.Writer, keepsCase)
	return t, nil
}
