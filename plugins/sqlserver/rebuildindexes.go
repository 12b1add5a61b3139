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
		return slices.Contains(index.ColumnNames(), name) || slices.Contains(index.others, name) || strings.Contains(index.filter, quotes.Quote(name))
	})
}

func (index index) dropSQL(t sqlconn.Table) string {
	if index.IsPrimary || index.IsConstraint {
		return "ALTER TABLE " + t.Quoted(quotes) + " DROP CONSTRAINT " + quotes.Quote(index.Name)
	}
	return "DROP INDEX " + quotes.Quote(index.Name) + " ON " + t.Quoted(quotes)
}

// createSQL makes a B-tree with the default storage. A primary key needs no name.
func (index index) createSQL(t sqlconn.Table) string {
	var columns []string
	for _, c := range index.Columns {
		columns = append(columns, quotes.Quote(c.Name)+onlyIf(c.IsDescending, " DESC"))
	}
	table, name, list := t.Quoted(quotes), quotes.Quote(index.Name), " ("+strings.Join(columns, ", ")+")"
	layout := onlyIf(!index.clustered, "NON") + "CLUSTERED"
	options := onlyIf(index.ignoresDuplicates, " WITH (IGNORE_DUP_KEY = ON)")
	constraint := "ALTER TABLE " + table + " ADD " + onlyIf(index.Name != "", "CONSTRAINT "+name+" ")
	switch {
	case index.IsPrimary:
		return constraint + "PRIMARY KEY " + layout + list + options
	case index.IsConstraint:
		return constraint + "UNIQUE " + layout + list + options
	}
	return "CREATE " + onlyIf(index.IsUnique, "UNIQUE ") + layout + " INDEX " + name + " ON " + table + list +
		onlyIf(index.hasIncluded, " INCLUDE ("+quotes.QuoteAll(index.others)+")") + index.whereSQL() + options
}

func (index index) whereSQL() string { return onlyIf(index.IsPartial, " WHERE "+index.filter) }

func onlyIf(isWanted bool, text string) string {
	if isWanted {
		return text
	}
	return ""
}

// restore gives the rebuilt table an index of the user. It looks for the usual losses first, because a failed CREATE
// INDEX may end the transaction.
func (index index) restore(ctx context.Context, c sqldb.Conn, r *sqldb.Rebuild) error {
	what := "index " + index.Name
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
		if slices.Contains(index.ColumnNames(), change.New.Name) && (t.bytes < 0 || !t.isPlain()) {
			return r.Lose(what, "it cannot have a column of the type "+change.New.Type)
		}
	}
	if index.IsUnique {
		repeated, err := c.Query(ctx, "SELECT TOP (1) 1 FROM "+r.Have.Name.Quoted(quotes)+index.whereSQL()+
			" GROUP BY "+quotes.QuoteAll(index.ColumnNames())+" HAVING COUNT_BIG(*) > 1")
		if err != nil {
			return explainObstacle("check "+what, err)
		}
		if len(repeated) > 0 {
			return r.Lose(what, "the new rows repeat its values")
		}
	}
	return r.Restore(ctx, "index", index.Name, index.createSQL(r.Have.Name))
}
