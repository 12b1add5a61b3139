package job

// Rule selects tables of the source, and says how they differ from the defaults of the job.
type Rule struct {
	// Match has names and patterns of tables in the Schemas. Without those it is the schema of the connection.
	Match   []string `json:"match,omitempty"`
	Schemas []string `json:"schemas,omitempty"`
	// Name is set instead of Match if the rule is one table, whose source and target Reader and Writer select.
	Name string `json:"name,omitempty"`
	// Skip leaves the tables out. Optional allows a rule that matches nothing.
	Skip     bool `json:"skip,omitempty"`
	Optional bool `json:"optional,omitempty"`
	// As merges the tables into one of this name.
	As string `json:"as,omitempty"`
	// Reader and Writer change the job's settings.
	Reader Edits `json:"reader,omitempty"`
	Writer Edits `json:"writer,omitempty"`
	// Transforms follow those of the job.
	Transforms []Transform `json:"transforms,omitempty"`
}

// MatchAll is the entry of Rule.Match that selects all tables, but no views.
const MatchAll = "*"
