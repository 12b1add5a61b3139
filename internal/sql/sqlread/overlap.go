package sqlread

import (
	"context"
	"encoding/json"
	"math/big"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// selectedRows is the stored form of plugins.SelectionComparer.SelectedRows. Its SQL is masked.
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

// endsBefore reports whether the range of s lies below that of other.
func (s selectedSource) endsBefore(other selectedSource) bool {
	if s.Until == nil || other.From == "" {
		return false
	}
	x, ok1 := new(big.Rat).SetString(*s.Until)
	y, ok2 := new(big.Rat).SetString(other.From)
	if ok1 && ok2 {
		return x.Cmp(y) <= 0
	}
	return *s.Until <= other.From
}

// looseName is the same for a table, its other spellings, and queries of that table.
func (s selectedSource) looseName() string {
	return sqltext.LooseName(s.Name[strings.LastIndexAny(s.Name, ".+")+1:])
}

func (r *Reader) selectedRows() selectedRows {
	j := r.Job
	rows, names := selectedRows{PositionName: j.PositionName, Labels: j.labels()}, j.Quotes
	if !j.HasQueries() {
		rows.Condition = sqltext.Mask(j.Where, names)
	}
	for _, e := range j.Ends {
		rows.Servers = append(rows.Servers, selectedServer{Addresses: e.Addresses(), Scope: e.Scope(j.Session)})
	}
	starts, _ := endsOf(r.Setup.StartLocation, j.count()) // the run reports a wrong location
	var limits []string
	if r.Setup.Until != nil {
		limits, _ = endsOf(*r.Setup.Until, j.count())
	}
	for s := range j.tables() {
		source := selectedSource{Name: j.sourceName(s)}
		if len(limits) > 0 {
			source.Until, limits = &limits[0], limits[1:]
		}
		if len(j.Ends[s.Endpoint].Queries) > 0 {
			source.Query = sqltext.Mask(j.RawQuery(s), names)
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
	lists := []string{j.Computed()}
	for _, e := range j.Ends {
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

// Overlap implements plugins.SelectionComparer.
func (r *Reader) Overlap(ctx context.Context, selection string) plugins.Overlap {
	var other selectedRows
	if json.Unmarshal([]byte(selection), &other) != nil {
		return plugins.PossibleOverlap
	}
	own, overlap := r.selectedRows(), plugins.NoOverlap
	if own.PositionName != other.PositionName && own.PositionName != "" && other.PositionName != "" {
		return plugins.NoOverlap // the user has set them apart
	}
	sameServer := func(a, b []string) bool {
		if len(own.Servers) == 1 && len(other.Servers) == 1 {
			return len(a) == 0 || sqlconn.SameServer(ctx, a, b)
		}
		// The names of many shards are not looked up: that would take two lookups for each pair.
		return len(a) == 0 || slices.ContainsFunc(a, func(address string) bool { return slices.Contains(b, address) })
	}
	for _, server := range own.Servers {
		for _, otherServer := range other.Servers {
			if overlap == plugins.LikelyOverlap || !sameServer(server.Addresses, otherServer.Addresses) {
				continue
			}
			found := r.overlapOn(server, otherServer, own.Condition, other.Condition)
			// In another scope one name may mean another table. Other labels make other rows of the target.
			if server.Scope != otherServer.Scope || own.Labels != other.Labels && r.Grows() == "" {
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
	names := r.Job.Quotes
	for _, s := range own.Sources {
		for _, o := range candidates[s.looseName()] {
			a, b := plugins.Stream{Query: s.Query, Condition: condition}, plugins.Stream{Query: o.Query, Condition: otherCondition}
			relation := sqltext.RelateStreams(a, b, names)
			switch {
			case relation == plugins.Apart, s.Name == o.Name && (s.endsBefore(o) || o.endsBefore(s)):
			case s.Name != o.Name || s.From != o.From && s.Until == nil && o.Until == nil:
				overlap = plugins.PossibleOverlap
			// An incremental job promises to move no row twice, so it takes no risk.
			case r.Grows() != "", relation != plugins.Unclear, sqltext.RelateStreams(b, a, names) != plugins.Unclear:
				return plugins.LikelyOverlap
			default:
				overlap = plugins.PossibleOverlap
			}
		}
	}
	return overlap
}
