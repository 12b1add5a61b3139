package sqlread

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// selectedRows describes which rows a job reads. SelectedRows stores it in the target, so its SQL is
// masked. Stream is derived from it, and sqltext.RelateStreams compares the conditions of both.
type selectedRows struct {
	// Labels is a digest of the constants among the columns, such as the day of a snapshot.
	Labels       string           `json:"labels,omitempty"`
	Condition    string           `json:"condition,omitempty"`
	PositionName string           `json:"position,omitempty"`
	Servers      []selectedServer `json:"servers"`
}

type selectedServer struct {
	Addresses []string         `json:"addresses,omitempty"`
	Scope     string           `json:"scope"`
	Sources   []selectedSource `json:"sources"`
}

// selectedSource is a table or a query. From is where an incremental run starts in it.
type selectedSource struct {
	Name  string `json:"name"`
	Query string `json:"query,omitempty"`
	From  string `json:"from,omitempty"`
	// Until is where a back-fill or a repeated window ends; nil for other runs.
	Until *string `json:"until,omitempty"`
}

func (r *Reader) selectedRows() selectedRows {
	j := r.Job
	rows := selectedRows{PositionName: j.PositionName, Labels: j.labels()}
	if !j.HasQueries() {
		rows.Condition = j.storedCondition()
	}
	for _, e := range j.Endpoints {
		rows.Servers = append(rows.Servers, selectedServer{Addresses: e.Addresses(), Scope: e.Scope(j.Session)})
	}
	starts, _ := splitLocation(r.Setup.StartLocation, j.sourceCount()) // the run reports a wrong location
	var limits []string
	if r.Setup.Until != nil {
		limits, _ = splitLocation(*r.Setup.Until, j.sourceCount())
	}
	for s := range j.wholeSplits() {
		source := selectedSource{Name: j.sourceName(s)}
		if len(limits) > 0 {
			source.Until, limits = &limits[0], limits[1:]
		}
		if len(j.Endpoints[s.Endpoint].Queries) > 0 {
			source.Query = sqltext.Mask(j.RawQuery(s), j.Quotes)
		}
		if len(starts) > 0 {
			source.From, starts = starts[0], starts[1:]
		}
		rows.Servers[s.Endpoint].Sources = append(rows.Servers[s.Endpoint].Sources, source)
	}
	return rows
}

// labels returns a digest of the constant columns, and of the literals in the select lists.
func (j Job) labels() string {
	var literals []string
	for _, spec := range j.Column {
		if spec.Value != nil {
			literals = append(literals, string(*spec.Value))
		}
	}
	lists := []string{j.SelectedExpressions()}
	for _, e := range j.Endpoints {
		lists = append(lists, e.Queries...)
	}
	for _, sql := range lists {
		literals = append(literals, sqltext.SelectedLiterals(sql, j.Quotes)...)
	}
	slices.Sort(literals)
	return sqltext.Digest(strings.Join(slices.Compact(literals), "\n"))
}

// SelectedRows implements plugins.SelectionComparer.
func (r *Reader) SelectedRows() string {
	text, err := json.Marshal(r.selectedRows())
	if err != nil {
		panic(err) // strings always marshal
	}
	return string(text)
}
