package schemachange

import (
	"encoding/json"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// Stored is Plan.Made, with what tells the user's key and comments from those of the source.
type Stored struct {
	Table
	// IsSourceKey says that the key comes from the source, and is no choice of a job.
	IsSourceKey bool `json:"source_key,omitempty"`
	// Comments has the comments of the source, by column. The comment of the table has the empty name.
	Comments map[string]string `json:"comments,omitempty"`
	// Choices hold for later jobs that make none.
	Choices []Choice `json:"choices,omitempty"`
}

// ParseStored returns nil if the text has no design.
func ParseStored(text string) (s *Stored) {
	if json.Unmarshal([]byte(text), &s) != nil {
		return nil
	}
	return s
}

// EarlierChoices returns ChoiceRequest.Earlier. s may be nil.
func (s *Stored) EarlierChoices() []Choice {
	if s == nil {
		return nil
	}
	return s.Choices
}

// Text returns one line of JSON.
func (s *Stored) Text() string {
	text, _ := json.Marshal(s) // it has only texts and booleans
	return string(text)
}

// FollowComment notes the comment of the source, and returns the one that the table gets. That of the user stays.
func (s *Stored) FollowComment(column, have, want string) string {
	if have == s.Comments[column] {
		have = want
	}
	if s.Comments == nil {
		s.Comments = map[string]string{}
	}
	s.Comments[column] = want
	if want == "" {
		delete(s.Comments, column)
	}
	return have
}

// HasDeclaredTypes returns Request.IsDeclared for the columns of a source.
func HasDeclaredTypes(d *plugins.Definition, columns []plugins.Column) bool {
	return d != nil && !slices.ContainsFunc(columns, func(c plugins.Column) bool { return c.IsInferred })
}
