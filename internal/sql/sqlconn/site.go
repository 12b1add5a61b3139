package sqlconn

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// RowQuery returns the first row of a query, or nil if there is none.
type RowQuery func(ctx context.Context, query string) ([]*string, error)

// WithQuestions gives a resource of the endpoint the functions that ask its server. query runs there.
func (e Endpoint) WithQuestions(r plugins.Resource, query RowQuery) plugins.Resource {
	if e.system.Identify != nil {
		r.Identify = func(ctx context.Context) (plugins.Site, error) { return e.system.Identify(ctx, query) }
	}
	if e.system.FindWait != nil {
		r.FindWait = func(ctx context.Context) (string, error) { return e.system.FindWait(ctx, query) }
	}
	return r
}

// Tie is the way by which changes of a written table reach a table that is read.
type Tie int

// The ties between two tables.
const (
	Independent Tie = iota
	SameTable
	Replicated
)

// AskTie asks the servers of two tables of one system, unless the names rule a tie out.
func AskTie(ctx context.Context, read, written plugins.Resource) (Tie, error) {
	if read.Identify == nil || written.Identify == nil || !mayBeTied(read, written) {
		return Independent, nil
	}
	source, err := read.Identify(ctx)
	if err != nil {
		return Independent, err
	}
	target, err := written.Identify(ctx)
	if err != nil {
		return Independent, err
	}
	if slices.ContainsFunc(source.IDs, func(id string) bool { return slices.Contains(target.IDs, id) }) {
		return SameTable, nil
	}
	if target.Feeds == nil {
		return Independent, nil
	}
	for _, upstream := range source.Upstreams {
		feeds, err := target.Feeds(ctx, upstream)
		if err != nil {
			return Independent, err
		}
		if feeds {
			return Replicated, nil
		}
	}
	return Independent, nil
}

func mayBeTied(read, written plugins.Resource) bool {
	// In a system with schemas the login chooses the database, and a proxy may give that another name.
	sharesDatabase := read.Schemas != nil || sameName(read, read.Database, written.Database)
	return sharesDatabase && (read.MayBeView || sameTableName(read, written))
}
