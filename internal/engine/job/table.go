package job

import "github.com/weft-hadoop/weft/plugins"

// Rule selects tables of the source, and says how they differ from the defaults of the job.
type Rule struct {
	// Match has names and patterns of tables in Schema. An empty Schema is that of the connection.
	Match  []string `json:"match,omitempty"`
	Schema string   `json:"schema,omitempty"`
	// Skip leaves the tables out. Optional allows a rule that matches nothing.
	Skip     bool `json:"skip,omitempty"`
	Optional bool `json:"optional,omitempty"`
	// As merges the tables into one of this name.
	As string `json:"as,omitempty"`
	// Reader and Writer change the job's settings.
	Reader plugins.Edits `json:"reader,omitempty"`
	Writer plugins.Edits `json:"writer,omitempty"`
	// Transforms follow those of the job.
	Transforms []Transform `json:"transforms,omitempty"`
}

// Table is one table of a run with many tables. It is moved by a run of its own.
type Table struct {
	// Name is unique in the run. Target names where the rows go, for people.
	Name   string `json:"name"`
	Target string `json:"target"`
	// Sources are the tables that are read; several if a rule merges them.
	Sources []plugins.Table `json:"sources"`
	// Rule is the index of the rule that has selected them.
	Rule int `json:"rule"`
	// Reader and Writer are applied after the edits of the rule.
	Reader plugins.Edits `json:"reader,omitempty"`
	Writer plugins.Edits `json:"writer,omitempty"`
}

// name returns "" for no table.
func (t *Table) name() string {
	if t == nil {
		return ""
	}
	return t.Name
}
