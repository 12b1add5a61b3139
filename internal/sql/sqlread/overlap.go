package sqlread

import (
	"context"
	"encoding/json"
	"math/big"
	"slices"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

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

// hasTableOf reports whether two sources are the same table, or queries of it. A plus sign marks the tables of a query.
func (s selectedSource) hasTableOf(other selectedSource) bool {
	plain := func(name string) string { return sqltext.LooseName(strings.ReplaceAll(name, "+", "")) }
	return plain(s.Name) == plain(other.Name)
}

// withoutDigits returns a text that is the same for all days of a job.
func withoutDigits(s plugins.Stream) string {
	return strings.Join(strings.FieldsFunc(s.Query+"\n"+s.Condition, unicode.IsDigit), "")
}

// Overlap implements plugins.SelectionComparer.
func (r *Reader) Overlap(ctx context.Context, selection string) plugins.Overlap {
	var other selectedRows
	if json.Unmarshal([]byte(selection), &other) != nil {
		return plugins.PossibleOverlap
	}
	own, overlap := r.selectedRows(), plugins.NoOverlap
	isChosen := func(name string) bool { return name != "" && !jobsetting.IsCallPosition(name) }
	if own.PositionName != other.PositionName && isChosen(own.PositionName) && isChosen(other.PositionName) {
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

// overlapOn compares what two runs read from one server. Rows that are apart make no overlap. It is only
// possible for what looks like another shard or another day. Any other doubt makes it likely.
func (r *Reader) overlapOn(own, other selectedServer, condition, otherCondition string) (overlap plugins.Overlap) {
	candidates := map[string][]selectedSource{}
	for _, s := range other.Sources {
		candidates[s.looseName()] = append(candidates[s.looseName()], s)
	}

	for _, s := range own.Sources {
		for _, o := range candidates[s.looseName()] {
			a, b := plugins.Stream{Query: s.Query, Condition: condition}, plugins.Stream{Query: o.Query, Condition: otherCondition}
			relation := r.Compare(a, b)
			switch {
			case relation == plugins.Apart, s.Name == o.Name && (s.endsBefore(o) || o.endsBefore(s)):
			case !s.hasTableOf(o) || s.From != o.From && s.Until == nil && o.Until == nil:
				overlap = plugins.PossibleOverlap
			// An incremental job promises to move no row twice, so it takes no risk.
			case r.Grows() != "", relation != plugins.Unclear, r.Compare(b, a) != plugins.Unclear, r.beginAlike(a, b):
				return plugins.LikelyOverlap
			case withoutDigits(a) == withoutDigits(b):
				overlap = plugins.PossibleOverlap
			default:
				return plugins.LikelyOverlap
			}
		}
	}
	return overlap
}

// beginAlike recognizes the retry of a window that ends at the time of each try.
func (r *Reader) beginAlike(a, b plugins.Stream) bool {
	pair, ok := sqltext.ConditionsOf(a, b, r.Job.Quotes)
	return ok && sqltext.DifferInUpperBound(pair.Own, pair.Other, r.Job.Quotes)
}
