package cutover

import (
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A repeated cut-over into a closed mirror moves no row, and says DONE. That is wrong if the application has gone back to the
// source meanwhile. This file tells the two cases apart, as far as the databases show that.

const reopenMirror = "To move again, sync once with --take-over and without --every. That overwrites the target. Then repeat the cut-over"

// checkMovedBack refuses a closed mirror whose source has been the target of a later cut-over. Without that evidence, a
// repeated command only says what it has not done.
func (c *cutover) checkMovedBack(ctx context.Context) error {
	if c.state != stateDone {
		return nil
	}
	movedBack, err := c.lastCutoverIntoSource(ctx)
	if err != nil {
		return err
	}
	if !movedBack.After(c.closed) {
		c.report.noteOnce(Finding{Kind: "closed", Text: "an earlier command has closed the mirror on " + timeText(c.closed) + ", so this one moves no row",
			Hint: "if the application has used the source since, the target lacks those changes. " + reopenMirror})
		return nil
	}
	c.state = stateOpen // the error ends the command, and no report may call the move done
	return (&plugins.Error{Class: plugins.Fatal, Reason: job.ReasonClosedMirror,
		Err: fmt.Errorf("the target is the mirror that was closed on %s, but a cut-over has moved the application back to the source on %s", timeText(c.closed), timeText(movedBack))}).
		WithAdvice(remedy.Hint("%s. %s", remedy.NothingChanged, reopenMirror))
}

func timeText(t time.Time) string { return t.Format(time.DateTime + " MST") }

// lastCutoverIntoSource returns the time of the mark that the first table has in the source; zero if the account sees none.
func (m *mirror) lastCutoverIntoSource(ctx context.Context) (closed time.Time, _ error) {
	from := m.tables[0].sources[0]
	err := m.withReader(m.tables[0], func(reader plugins.Reader) error {
		can := abilities.OfReader(reader)
		if can.SchemaSource == nil || can.SchemaSource.SchemaSystem() == nil { // no cut-over goes into such a system
			return nil
		}
		marks := sqlconn.Table{Schema: from.Schema, Name: sqldb.CutoverTable}.Quoted(can.SQL.Shared().Job.Quotes)
		rows, err := can.SchemaSource.QuerySchema(ctx, "SELECT name, mark FROM "+marks)
		for _, row := range rows {
			if sqlconn.Text(row[0]) == from.Name {
				closed = parseMark(sqlconn.Text(row[1])).Closed
			}
		}
		if reason := plugins.ReasonOf(err); reason == plugins.ReasonNotFound || reason == plugins.ReasonPermission {
			return nil
		}
		return err
	})
	return closed, err
}
