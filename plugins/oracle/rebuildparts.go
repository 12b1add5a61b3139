package oracle

import (
	"context"
	"crypto/rand"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// The copy gets the constraints, indexes and grants of the user. Those of weft come back from the design.

// temporaryName returns a free name, which the swap changes into the given one.
func (t *tableCopy) temporaryName(name string) string {
	free := "_weft_" + rand.Text()[:20]
	t.names[free] = name
	return free
}

func (t *tableCopy) addConstraints(ctx context.Context) error {
	uniques, err := t.old.uniqueConstraints(ctx)
	if err != nil {
		return err
	}
	t.keys = [][]string{t.Have.Key, t.key()}
	for _, unique := range uniques {
		t.keys = append(t.keys, unique.ColumnNames())
		if t.IsOwn(unique.Name) || slices.Equal(unique.ColumnNames(), t.key()) {
			continue
		}
		if err := t.addConstraint(ctx, unique.Name, "UNIQUE ("+quotes.QuoteAll(unique.ColumnNames())+")"); err != nil {
			return err
		}
	}
	checks, err := t.old.query(ctx, "SELECT constraint_name, search_condition FROM all_constraints "+
		"WHERE owner = :b1 AND table_name = :b2 AND constraint_type = 'C' AND status = 'ENABLED'")
	if err != nil {
		return err
	}
	for _, row := range checks {
		var name, condition string
		sqlconn.Scan(row, &name, &condition)
		column, _ := quotes.CutName(condition)
		if c := t.Have.Column(column); c != nil && c.NotNull && notNull().MatchString(condition) {
			continue
		}
		if err := t.addConstraint(ctx, name, "CHECK ("+condition+"\n)"); err != nil {
			return err
		}
	}
	return nil
}

func (t *tableCopy) addConstraint(ctx context.Context, name, definition string) error {
	if !strings.HasPrefix(name, "SYS_") { // such names are the server's
		definition = "CONSTRAINT " + quotes.Quote(t.temporaryName(name)) + " " + definition
	}
	return t.Restore(ctx, "constraint", name, "ALTER TABLE "+t.name+" ADD "+definition)
}

func (t *tableCopy) addIndexes(ctx context.Context) error {
	indexes, err := t.old.readIndexes(ctx)
	for _, index := range indexes {
		isKey := slices.ContainsFunc(t.keys, func(key []string) bool { return slices.Equal(key, index.ColumnNames()) })
		if err == nil && !isKey && !t.IsOwn(index.Name) {
			err = t.addIndex(ctx, index)
		}
	}
	return err
}

func (t *tableCopy) addIndex(ctx context.Context, index catalogIndex) error {
	verb, options := "CREATE INDEX ", ""
	if index.IsUnique {
		verb = "CREATE UNIQUE INDEX "
	}
	switch index.kind {
	case "NORMAL":
	case "NORMAL/REV":
		options = " REVERSE"
	case "BITMAP":
		verb = "CREATE BITMAP INDEX "
	default:
		return t.Lose("index "+index.Name, "it is of the type "+index.kind)
	}
	name := sqlconn.Table{Schema: t.old.Schema, Name: t.temporaryName(index.Name)}
	return t.Restore(ctx, "index", index.Name, verb+name.Quoted(quotes)+" ON "+t.name+" ("+quotes.QuoteAll(index.ColumnNames())+")"+options)
}

func (t *tableCopy) addGrants(ctx context.Context) error {
	rows, err := t.conn.Query(ctx, "SELECT grantee, privilege, grantable, column_name FROM all_col_privs WHERE table_schema = :b1 AND table_name = :b2 "+
		"UNION SELECT grantee, privilege, grantable, NULL FROM all_tab_privs WHERE table_schema = :b3 AND table_name = :b4",
		t.old.Schema, t.old.Name, t.old.Schema, t.old.Name)
	if err != nil {
		return err
	}
	for _, row := range rows {
		var grantee, privilege, grantable, column string
		sqlconn.Scan(row, &grantee, &privilege, &grantable, &column)
		if t.isDropped(column) {
			continue
		}
		if column != "" {
			privilege += " (" + quotes.Quote(column) + ")"
		}
		if grantee != "PUBLIC" {
			grantee = quotes.Quote(grantee)
		}
		statement := "GRANT " + privilege + " ON " + t.name + " TO " + grantee
		if grantable == "YES" {
			statement += " WITH GRANT OPTION"
		}
		if err := t.Restore(ctx, "the grant", "of "+privilege+" to "+grantee, statement); err != nil {
			return err
		}
	}
	return nil
}

// renames returns the statements that give the restored parts their names, when the copy has become the table.
func (t *tableCopy) renames(ctx context.Context) (list []string, _ error) {
	rows, err := t.conn.Query(ctx, "SELECT 0, constraint_name FROM all_constraints WHERE owner = :b1 AND table_name = :b2 "+
		"UNION ALL SELECT 1, index_name FROM all_indexes WHERE table_owner = :b3 AND table_name = :b4",
		t.old.Schema, t.Spare.Name, t.old.Schema, t.Spare.Name)
	for _, row := range rows {
		var isIndex bool
		part := sqlconn.Table{Schema: t.old.Schema}
		sqlconn.Scan(row, &isIndex, &part.Name)
		switch name := t.names[part.Name]; {
		case name == "":
		case isIndex:
			list = append(list, "ALTER INDEX "+part.Quoted(quotes)+" RENAME TO "+quotes.Quote(name))
		default:
			list = append(list, "ALTER TABLE "+t.old.Quoted(quotes)+" RENAME CONSTRAINT "+quotes.Quote(part.Name)+" TO "+quotes.Quote(name))
		}
	}
	return list, err
}
