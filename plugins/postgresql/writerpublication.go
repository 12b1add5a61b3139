package postgresql

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// widePublicationQuery finds a publication of all tables, or of all in the schema %s. Only a publication of a schema depends
// on it in this way; pg_publication_namespace would need PostgreSQL 15. weft reads its own publication, and knows its staging tables.
const widePublicationQuery = `SELECT pubname FROM pg_publication p WHERE pubname <> 'weft' AND (puballtables OR EXISTS (
	SELECT FROM pg_depend onPublication JOIN pg_depend onSchema USING (classid, objid)
	WHERE onPublication.refclassid = 'pg_publication'::regclass AND onPublication.refobjid = p.oid
		AND onSchema.refclassid = 'pg_namespace'::regclass AND onSchema.refobjid = (SELECT oid FROM pg_namespace WHERE nspname = %s)))
	ORDER BY 1 LIMIT 1`

// warnOfPublication is sqldb.System.WarnOfStaging. The rows in the target are right, so it refuses nothing.
func warnOfPublication(ctx context.Context, c sqldb.Conn, target sqlconn.Table) ([]plugins.Finding, error) {
	if server := flavorBehind(c); server.lacksPublications || server.IsRelative() {
		return nil, nil
	}
	schema := pick.If(target.Schema == "", "current_schema()", sqltext.QuoteText(target.Schema))
	names, err := sqlconn.FirstColumn(c.Query(ctx, forEachTable+fmt.Sprintf(widePublicationQuery, schema)))
	if err != nil || len(names) == 0 {
		return nil, wrapWriteError("look for publications", err)
	}
	return []plugins.Finding{plugins.Finding{Severity: plugins.Warn, Key: "table",
		Text: fmt.Sprintf("publication %q of the target also gets the staging tables of weft: a subscriber stops at their rows, or misses them", names[0])}.
		WithAdvice(remedy.Hint("create it anew with FOR TABLE, and add a new table after its first sync. "+
			"For a table in that list, use weft sync, or %s %s in place of %s",
			remedy.Append, remedy.Writer("preSql", "TRUNCATE "+target.Quoted(quotes)), remedy.Replace.Named("mode").To("staging")))}, nil
}
