package postgresql

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/question"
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

// otherSlotQuery finds a slot that reads publications of the database, and is none of weft's. The catalog does not say which it reads.
const otherSlotQuery = `SELECT slot_name FROM pg_replication_slots
	WHERE database = current_database() AND plugin = 'pgoutput' AND left(slot_name, 5) <> 'weft_' ORDER BY 1 LIMIT 1`

// warnOfPublication is sqldb.System.WarnOfStaging. It refuses a swap if the publication may have a subscriber, because that would
// never get the new rows. A sync changes the target itself, so a subscriber that skips unknown tables gets all its changes.
// Only a person knows whether it does.
func warnOfPublication(ctx context.Context, c sqldb.Conn, target sqlconn.Table, isSwapped bool) ([]plugins.Finding, error) {
	if server := flavorBehind(c); server.lacksPublications || server.IsRelative() {
		return nil, nil
	}
	schema := pick.If(target.Schema == "", "current_schema()", sqltext.QuoteText(target.Schema))
	names, err := sqlconn.FirstColumn(c.Query(ctx, forEachTable+fmt.Sprintf(widePublicationQuery, schema)))
	if err != nil || len(names) == 0 {
		return nil, wrapWriteError("look for publications", err)
	}
	reload := remedy.Hint("%s %s in place of %s", remedy.Append, remedy.Writer("preSql", "TRUNCATE "+target.Quoted(quotes)), remedy.Replace.Named("mode").To("staging"))
	slot, err := sqlconn.FirstValue(c.Query(ctx, otherSlotQuery))
	if err != nil {
		return nil, wrapWriteError("look for replication slots", err)
	}
	if slot != "" && isSwapped {
		return nil, fault.Fatal(plugins.ReasonConfig, remedy.Hint("use %s. To create the table, leave that out too", reload),
			"publication %q has the target, and the subscriber of the slot %s would miss the rows of a table that is swapped in", names[0], slot)
	}
	hint := remedy.Hint("create it anew with FOR TABLE, and add a new table after its first sync. For a table in that list, use weft sync, or %s", reload)
	if slot != "" {
		err = question.PublishedStaging.About("", names[0]).Mark(fault.Fatal(plugins.ReasonConfig, hint,
			"publication %q of the target also gets the staging tables of weft, and the subscriber of the slot %s may stop at their rows", names[0], slot))
	}
	return []plugins.Finding{plugins.Finding{Severity: plugins.Warn, Key: "table",
		Text: fmt.Sprintf("publication %q of the target also gets the staging tables of weft: a subscriber stops at their rows, or misses them", names[0])}.
		WithAdvice(hint)}, err
}
