package sqlserver

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// uses reports whether an index depends on one of some columns.
func (index index) uses(columns []string) bool {
	return slices.ContainsFunc(columns, func(name string) bool {
		return slices.Contains(index.columns, name) || slices.Contains(index.others, name) || strings.Contains(index.filter, quotes.Quote(name))
	})
}

func (index index) dropSQL(t sqlconn.Table) string {
	if index.primary || index.isConstraint {
		return "ALTER TABLE " + t.Quoted(quotes) + " DROP CONSTRAINT " + quotes.Quote(index.name)
	}
	return "DROP INDEX " + quotes.Quote(index.name) + " ON " + t.Quoted(quotes)
}

// createSQL makes a B-tree with the default storage. A primary key needs no name.
func (index index) createSQL(t sqlconn.Table) string {
	var columns []string
	for i, name := range index.columns {
		columns = append(columns, quotes.Quote(name)+onlyIf(index.descending[i], " DESC"))
	}
	table, name, list := t.Quoted(quotes), quotes.Quote(index.name), " ("+strings.Join(columns, ", ")+")"
	layout := onlyIf(!index.clustered, "NON") + "CLUSTERED"
	options := onlyIf(index.ignoresDuplicates, " WITH (IGNORE_DUP_KEY = ON)")
	constraint := "ALTER TABLE " + table + " ADD " + onlyIf(index.name != "", "CONSTRAINT "+name+" ")
	switch {
	case index.primary:
		return constraint + "PRIMARY KEY " + layout + list + options
	case index.isConstraint:
		return constraint + "UNIQUE " + layout + list + options
	}
	return "CREATE " + onlyIf(index.unique, "UNIQUE ") + layout + " INDEX " + name + " ON " + table + list +
		onlyIf(index.hasIncluded, " INCLUDE ("+quotes.QuoteAll(index.others)+")") + index.whereSQL() + options
}

func (index index) whereSQL() string { return onlyIf(index.filtered, " WHERE "+index.filter) }

func onlyIf(isWanted bool, text string) string {
	if isWanted {
		return text
	}
	return ""
}

// restore gives the rebuilt table an index of the user. It looks for the usual losses first, because a failed CREATE
// INDEX may end the transaction.
func (index index) restore(ctx context.Context, c sqldb.Conn, r *sqldb.Rebuild) error {
	what := "index " + index.name
	if !index.isBTree {
		return r.Lose(what, "it is no B-tree")
	}
	for _, column := range r.Dropped {
		if index.uses([]string{column.Name}) {
			return r.Lose(what, "it has a dropped column")
		}
	}
	for _, change := range r.Changes {
		t := parseType(change.New.Type)
		if slices.Contains(index.columns, change.New.Name) && (t.bytes < 0 || !t.isPlain()) {
			return r.Lose(what, "it cannot have a column of the type "+change.New.Type)
		}
	}
	if index.unique {
		repeated, err := c.Query(ctx, "SELECT TOP (1) 1 FROM "+r.Have.Name.Quoted(quotes)+index.whereSQL()+
			" GROUP BY "+quotes.QuoteAll(index.columns)+" HAVING COUNT_BIG(*) > 1")
		if err != nil {
			return explainObstacle("check "+what, err)
		}
		if len(repeated) > 0 {
			return r.Lose(what, "the new rows repeat its values")
		}
	}
	return r.Restore(ctx, "index", index.name, index.createSQL(r.Have.Name))
}
