package sqlconn

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// Relation is what a server says about the name of a table or view.
type Relation struct {
	// ID identifies it on its server. It is empty if there is none of that name.
	ID string
	// Query is the definition of a view, and Schema the default schema of the names in it.
	Query, Schema string
	// IsHidden says that it is a view whose definition the account may not see.
	IsHidden bool
	// Parts has the ids of its partitions, and of the tables that inherit from it, on all levels.
	Parts []string
	// Feeds is a query of the tables to which the server passes the written rows, such as materialized views.
	Feeds string
}

// Access is what a reader or a writer does on one server.
type Access struct {
	// Server needs only the fields that identify the server and the database.
	Server plugins.Resource
	// Query selects the rows. IsOwnQuery says that it is the job's own query, and not made from the name of a table.
	Query      string
	IsOwnQuery bool
	Syntax     sqltext.Syntax
	// Find looks up a name. schema is Relation.Schema if a view has the name, and otherwise empty.
	Find func(ctx context.Context, name sqltext.Name, schema string) (Relation, error)
}

// Accessor is a reader or a writer that can look into views and partitions. Accesses does no I/O.
type Accessor interface{ Accesses() []Access }

// Access describes a query on the endpoint's server, where ask runs its statements.
func (e Endpoint) Access(query string, ask RowQuery) Access {
	server := plugins.Resource{Servers: e.Addresses(), IsFile: e.system.IsFile, IgnoresCase: e.system.IgnoresCase}
	if !e.system.IsFile && !e.system.DatabaseIsSchema {
		server.Database, server.Schemas = e.Targets[0].Database, []string{""}
	}
	return Access{Server: e.WithQuestions(server, ask), Query: query, Syntax: e.system.Syntax,
		Find: func(ctx context.Context, name sqltext.Name, schema string) (Relation, error) {
			return e.system.FindRelation(ctx, ask, name, schema)
		}}
}

// Overlap says how a reader gets rows that a writer changes.
type Overlap struct {
	// Tie is Independent if it gets none.
	Tie Tie
	// Use is the strongest use of these rows, and Name the table or view in the job through which it passes.
	Use  sqltext.Use
	Name string
	// IsOwnQuery says that the job's own query reads them.
	IsOwnQuery bool
	// IsAggregated says that the reader takes a maximum or the like of them.
	IsAggregated bool
	// IsUnfiltered says that the reader delivers all rows of a table, and all of these unless it only consults them.
	IsUnfiltered bool
	// HiddenView names a view on the server of the target whose definition is not known.
	HiddenView string
}

// FindOverlap follows the views and partitions of a reader and a writer of one system.
func FindOverlap(ctx context.Context, reader, writer any) (found Overlap, _ error) {
	source, canRead := plugins.As[Accessor](reader)
	target, canWrite := plugins.As[Accessor](writer)
	if !canRead || !canWrite {
		return found, nil
	}
	for _, written := range target.Accesses() {
		c := overlapFinder{written: written}
		for _, read := range source.Accesses() {
			o, err := c.compare(ctx, read)
			if err != nil {
				return found, err
			}
			if o.Use > found.Use || found.Use == 0 && o.HiddenView != "" {
				found = o
			}
		}
	}
	return found, nil
}

// overlapFinder compares the accesses of a reader with one of a writer.
type overlapFinder struct {
	written Access
	changed []reached // nil until it is needed
	servers TableComparer
}

func (c *overlapFinder) compare(ctx context.Context, read Access) (o Overlap, err error) {
	from, to := read.Server, c.written.Server
	from.Table, to.Table = "any", "any"
	isSameAddress := c.servers.Same(ctx, from, to)
	if !isSameAddress && from.Identify == nil {
		return o, nil
	}
	if c.changed == nil {
		if c.changed, err = (walk{Access: c.written, isWrite: true}).all(ctx); err != nil {
			return o, err
		}
	}
	tables, err := walk{Access: read}.all(ctx)
	if err != nil {
		return o, err
	}
	o = c.overlapOf(tables)
	if o.Use == 0 && o.HiddenView == "" {
		return Overlap{}, nil
	}
	o.Tie, o.IsOwnQuery = SameTable, read.IsOwnQuery
	if isSameAddress {
		return o.withoutIdleTie(), nil
	}
	if o.Tie, err = AskTie(ctx, from, to); o.Tie == Independent {
		return Overlap{}, err
	}
	return o.withoutIdleTie(), nil
}

// withoutIdleTie keeps the tie of the servers only if rows pass through it.
func (o Overlap) withoutIdleTie() Overlap {
	if o.Use == 0 {
		o.Tie = Independent
	}
	return o
}

func (c *overlapFinder) overlapOf(tables []reached) (o Overlap) {
	isCut := false
	for _, t := range slices.Concat(c.changed, tables) {
		if t.isHidden {
			o.HiddenView = t.first
		}
	}
	for _, t := range tables {
		o.IsUnfiltered = o.IsUnfiltered || t.IsWhole
		isChanged := func(w reached) bool {
			return w.Use > sqltext.Consulted && slices.ContainsFunc(w.ids, func(id string) bool { return slices.Contains(t.ids, id) })
		}
		if !slices.ContainsFunc(c.changed, isChanged) {
			continue
		}
		if t.Use > o.Use {
			o.Use, o.Name = t.Use, t.first
		}
		o.IsAggregated = o.IsAggregated || t.IsAggregated
		isCut = isCut || t.Use > sqltext.Consulted && !t.IsWhole
	}
	o.IsUnfiltered = o.IsUnfiltered && !isCut
	return o
}

// reached is a table or view that a query reads, directly or through views.
type reached struct {
	sqltext.Read
	ids      []string // its own and those of its parts
	first    string   // the name in the query itself
	isHidden bool
}

// walk follows the names in a query.
type walk struct {
	Access
	isWrite bool
}

func (w walk) all(ctx context.Context) ([]reached, error) {
	list := []reached{}
	for _, read := range w.Syntax.Reads(w.Query) {
		name := Table{Schema: read.Name.Part(1, nil), Name: read.Name.Part(0, nil)}
		found, err := w.follow(ctx, reached{Read: read, first: name.String()}, "", nil)
		if err != nil {
			return nil, err
		}
		list = append(list, found...)
	}
	return list, nil
}

// follow returns a table, and all that lies behind it. above has the ids of the views on the way.
func (w walk) follow(ctx context.Context, t reached, schema string, above []string) ([]reached, error) {
	found, err := w.Find(ctx, t.Name, schema)
	if err != nil && (ctx.Err() != nil || plugins.ClassOf(err) == plugins.Transient) {
		return nil, err
	}
	if found.ID == "" || slices.Contains(above, found.ID) { // a relative of the system may lack these parts of the catalog
		return nil, nil
	}
	t.ids, t.isHidden = []string{found.ID}, found.IsHidden || err != nil
	if !t.IsOnly {
		t.ids = append(t.ids, found.Parts...)
	}
	list, reads := []reached{t}, w.Syntax.Reads(found.Query)
	if w.isWrite {
		reads = append(reads, w.Syntax.Reads(found.Feeds)...)
	}
	for _, inner := range reads {
		if inner.Use > sqltext.Consulted { // the rows of a view are its own, even if it computes them
			inner.Use = t.Use
		}
		inner.IsWhole, inner.IsAggregated = inner.IsWhole && t.IsWhole, inner.IsAggregated || t.IsAggregated
		behind, err := w.follow(ctx, reached{Read: inner, first: t.first}, found.Schema, append(slices.Clip(above), found.ID))
		if err != nil {
			return nil, err
		}
		list = append(list, behind...)
	}
	if len(reads) > 0 && !w.isWrite { // a view has only the rows that its query leaves
		list[0].IsWhole = list[0].IsWhole && slices.ContainsFunc(list[1:], func(r reached) bool { return r.IsWhole })
	}
	return list, nil
}
