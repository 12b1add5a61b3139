package sqlread

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// Split is the Data of a plugins.Split. It selects rows of a table or query; the plan selects the
// columns.
type Split struct {
	// Endpoint is the index of the server, and Table that of its table or query.
	Endpoint int `json:"endpoint,omitempty"`
	Table    int `json:"table,omitempty"`
	// Schema and Name identify a table that a pattern matched. Only the plan records which tables existed.
	Schema string `json:"schema,omitempty"`
	Name   string `json:"name,omitempty"`
	// Key is the key of Range; without it and Blocks the split is everything.
	Key []KeyColumn `json:"key,omitempty"`
	Range
	// After takes the place of Low in the first part of a divided split: it has the rows after this key.
	After Tuple `json:"after,omitempty"`
	// Spans, if there are any, limit the split to their rows.
	Spans []Span `json:"spans,omitempty"`
	// Ordered: the key is unique, so rows are read in its order and have
	// positions.
	Ordered bool `json:"ordered,omitempty"`
	// Null: the rows whose key is NULL, and no others.
	Null bool `json:"null,omitempty"`
	// Blocks limits the split to a part of the table's file. This is safe only within one snapshot,
	// because an updated row moves. Key is then the unique key, if the table has one, and only names dirty rows.
	Blocks *Blocks `json:"blocks,omitempty"`
	// Increment limits the split to what is new.
	Increment *Increment `json:"increment,omitempty"`
	// Absent has the columns of the plan that the table lacks. Its rows have NULL there.
	Absent []string `json:"absent,omitempty"`
	// TableVersion is the fingerprint of the columns when the run was planned, of
	// databases that need one.
	TableVersion string `json:"shape,omitempty"`
	// LogPosition is the server's log position when the run was planned, in a database-specific format; see
	// AwaitReplica. It is empty if unknown.
	LogPosition string `json:"since,omitempty"`
	// Rows is about how many rows there are; -1 if unknown. Only the plan has it.
	Rows int64 `json:"-"`
}

// Blocks are the blocks From (inclusive) to To (exclusive) of a table's file; a
// To of 0 is open.
type Blocks struct {
	From int64 `json:"from"`
	To   int64 `json:"to,omitempty"`
}

// Select is a query without the bounds of a split.
type Select struct {
	// From is the FROM item.
	From string
	// List is the select list, in SQL.
	List []string
	// Where is the job's own condition.
	Where string
	// Table is the quoted qualifier of the columns in ORDER BY, or empty. A bare name could mean an
	// entry of the select list that sorts differently, such as a cast to text.
	Table string
}

// Query returns the query for the rows of a split after the position at.
func (s SQL) Query(q Select, split Split, at Tuple) string {
	query := "SELECT " + strings.Join(q.List, ", ") + " FROM " + q.From + where(s.conditions(q, split, at))
	if split.Ordered {
		query += " ORDER BY " + s.OrderBy(split.Key, q.Table, "")
	}
	return query
}

func (s SQL) conditions(q Select, split Split, at Tuple) []string {
	var list []string
	if split.Null {
		list = append(list, s.Quote(split.Key[0].Name)+" IS NULL")
	}
	within := split.Range
	if len(at) > 0 {
		within.Low = nil // the position lies after it
		list = append(list, s.After(split.Key, at))
	}
	if text := s.Within(split.Key, within); text != "" {
		list = append(list, text)
	}
	if len(split.Spans) > 0 {
		list = append(list, s.InSpans(split.Key, split.Spans...))
	}
	if split.Blocks != nil {
		list = append(list, s.BlockRange(*split.Blocks)...)
	}
	if q.Where != "" {
		list = append(list, sqltext.Parenthesize(q.Where))
	}
	if split.Increment != nil {
		list = append(list, split.Increment.conditions(s)...)
	}
	return list
}

func where(conditions []string) string {
	if len(conditions) == 0 {
		return ""
	}
	return " WHERE " + strings.Join(conditions, " AND ")
}

// label describes a split's rows for users; "" for a whole table or query.
func (split Split) label() string {
	switch {
	case split.Increment != nil && split.Increment.Filter != nil:
		return "the look-back"
	case split.Blocks != nil && split.Blocks.To == 0:
		return fmt.Sprintf("blocks from %d", split.Blocks.From)
	case split.Blocks != nil:
		return fmt.Sprintf("blocks %d to %d", split.Blocks.From, split.Blocks.To-1)
	case split.Null:
		return split.Key[0].Name + " is null"
	case len(split.After) > 0:
		after := formatBound(split.Key, split.After, ">")
		if within := Label(split.Key, split.Range); within != "" {
			return after + " and " + within
		}
		return after
	}
	return Label(split.Key, split.Range)
}
