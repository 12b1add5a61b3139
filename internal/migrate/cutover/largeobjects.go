package cutover

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// takeLargeObjects removes them from the missing objects, unless the user has accepted them and copies them by hand.
func (c *cutover) takeLargeObjects() {
	c.report.Missing = slices.DeleteFunc(c.report.Missing, func(item catalogues.Item) bool {
		isCopied := item.Kind == sqlschema.KindLargeObjects && !c.accepts(item)
		c.copiesLargeObjects = c.copiesLargeObjects || isCopied
		return isCopied
	})
}

// copyLargeObjects follows checkSchema. A dry run only looks.
func (c *cutover) copyLargeObjects(ctx context.Context) error {
	if !c.copiesLargeObjects {
		return nil
	}
	c.Step("comparing the large objects")
	found, err := schemacopy.CopyLargeObjects(ctx, c.schemaOptions(), c.list, c.IsDryRun)
	if err != nil {
		return err
	}
	const orAccept = ". --accept-missing=large goes on without them"
	r := c.report
	r.SourceSQL.add(found.SourceSQL...)
	r.TargetSQL.add(found.TargetSQL...)
	switch {
	case len(found.SourceSQL)+len(found.TargetSQL) > 0:
		r.Problems = append(r.Problems, Finding{Kind: "missing", Text: "a privilege for the large objects is missing", Hint: runScript + orAccept})
	case found.Conflicts != nil:
		r.Problems = append(r.Problems, Finding{Kind: "missing",
			Text: "the target has large objects of its own with the ids of the source: " + job.Lack{Count: len(found.Conflicts), Names: found.Conflicts}.Some(),
			Hint: "if they are old copies, run in the target: SELECT lo_unlink(oid) FROM pg_largeobject_metadata" + orAccept})
	case c.onlyChecks():
		r.Notes = append(r.Notes, Finding{Kind: "compare", Hint: "after weft cutover --prepare it copies only those that have changed",
			Text: fmt.Sprintf("no log covers large objects, so the cut-over reads %s with %.1f MB", phrase.Plural(int(found.Count), "object"), float64(found.Bytes)/1e6)})
	}
	return nil
}
