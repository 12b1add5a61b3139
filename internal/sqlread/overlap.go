package sqlread

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/weft-hadoop/weft/internal/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// selectedRows is the stored form of plugins.Selector.SelectedRows.
type selectedRows struct {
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
}

// looseName is the same for a table, its other spellings, and queries of that table.
func (s selectedSource) looseName() string {
	return strings.ToLower(unquoter.Replace(s.Name[strings.LastIndexAny(s.Name, ".+")+1:]))
}

var unquoter = strings.NewReplacer("`", "", `"`, "", "[", "", "]", "", ";", "")

func (r *Reader) selectedRows() selectedRows {
	j := r.Job
	rows := selectedRows{PositionName: j.PositionName}
	if !j.HasQueries() {
		rows.Condition = j.Where
	}
	for _, e := range j.Ends {
		rows.Servers = append(rows.Servers, selectedServer{Addresses: e.Addresses(), Scope: e.Scope(j.Session)})
	}
	starts, _ := endsOf(r.Setup.StartLocation, j.count()) // the run reports a wrong location
	for s := range j.tables() {
		source := selectedSource{Name: j.sourceName(s)}
		if len(j.Ends[s.Endpoint].Queries) > 0 {
			source.Query = j.RawQuery(s)
		}
		if len(starts) > 0 {
			source.From, starts = starts[0], starts[1:]
		}
		rows.Servers[s.Endpoint].Sources = append(rows.Servers[s.Endpoint].Sources, source)
	}
	return rows
}

// SelectedRows implements plugins.Selector.
func (r *Reader) SelectedRows() string {
	text, err := json.Marshal(r.selectedRows())
	if err != nil {
		panic(err) // strings always marshal
	}
	return string(text)
}

// Overlap implements plugins.Selector.
func (r *Reader) Overlap(ctx context.Context, selection string) plugins.Overlap {
	var other selectedRows
	if json.Unmarshal([]byte(selection), &other) != nil {
		return plugins.PossibleOverlap
	}
	own, overlap := r.selectedRows(), plugins.NoOverlap
	if own.PositionName != other.PositionName && own.PositionName != "" && other.PositionName != "" {
		return plugins.NoOverlap // the user has set them apart
	}
	for _, server := range own.Servers {
		for _, otherServer := range other.Servers {
			if len(server.Addresses) > 0 && !sqlconn.SameServer(ctx, server.Addresses, otherServer.Addresses) {
				continue
			}
			found := r.overlapOn(server, otherServer, own.Condition, other.Condition)
			if server.Scope != otherServer.Scope { // one name may mean two tables
				found = min(found, plugins.PossibleOverlap)
			}
			overlap = max(overlap, found)
		}
	}
	return overlap
}

// overlapOn compares what two runs read from one server.
func (r *Reader) overlapOn(own, other selectedServer, condition, otherCondition string) (overlap plugins.Overlap) {
	candidates := map[string][]selectedSource{}
	for _, s := range other.Sources {
		candidates[s.looseName()] = append(candidates[s.looseName()], s)
	}
	names := byte(r.Job.Quotes)
	for _, s := range own.Sources {
		for _, o := range candidates[s.looseName()] {
			a, b := plugins.Stream{Query: s.Query, Condition: condition}, plugins.Stream{Query: o.Query, Condition: otherCondition}
			relation := relateStreams(a, b, names)
			switch {
			case relation == plugins.Apart:
			case s.Name != o.Name || s.From != o.From:
				overlap = plugins.PossibleOverlap
			// An incremental job promises to move no row twice, so it takes no risk.
			case r.Grows() != "", relation != plugins.Unclear, relateStreams(b, a, names) != plugins.Unclear:
				return plugins.LikelyOverlap
			default:
				overlap = plugins.PossibleOverlap
			}
		}
	}
	return overlap
}
