package sqlserver

import (
	"cmp"
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// findRelation is sqlconn.System.FindRelation. It does not know the tables of other databases.
func findRelation(ctx context.Context, query sqlconn.RowQuery, name sqltext.Name, viewSchema string) (r sqlconn.Relation, _ error) {
	t := sqlconn.Table{Schema: cmp.Or(name.Part(1, nil), viewSchema), Name: name.Part(0, nil)}
	row, err := query(ctx, "SELECT o.object_id, SCHEMA_NAME(o.schema_id), o.type, DB_NAME() FROM sys.objects o WHERE o.object_id = OBJECT_ID("+textLiteral(t.Quoted(quotes))+")")
	if row == nil && err == nil && len(name) == 1 && viewSchema != "" && viewSchema != "dbo" {
		return findRelation(ctx, query, name, "dbo")
	}
	found := sqlconn.Texts(row)
	if len(found) != 4 || len(name) > 3 || len(name) == 3 && !strings.EqualFold(name.Part(2, nil), found[3]) {
		return r, err
	}
	r = sqlconn.Relation{ID: found[0], Schema: found[1]}
	definition := "SELECT OBJECT_DEFINITION(" + r.ID + ")"
	switch strings.TrimSpace(found[2]) {
	case "SN":
		definition = "SELECT N'SELECT * FROM ' + base_object_name FROM sys.synonyms WHERE object_id = " + r.ID
	case "V":
	default:
		return r, nil
	}
	if row, err = query(ctx, definition); len(row) == 1 {
		r.Query = sqlconn.Text(row[0])
	}
	r.IsHidden = r.Query == "" // the account lacks VIEW DEFINITION, or the view is encrypted
	return r, err
}
