package sqlwrite

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A staging table is a copy of the target as that was when the run began. It takes the name of the target only if the two
// are still alike. Otherwise the target stays, and gets the staged rows. This file refuses the changes that could make
// these rows wrong.

// approveTarget fails unless the target would store the rows of the staging table as they are. The caller has locked the target.
func (w *Writer) approveTarget(ctx context.Context, s sqldb.Session, staged *sqldb.Table) error {
	if w.System.FindInterference == nil {
		return nil
	}
	part, err := w.System.FindInterference(ctx, s, w.Target)
	if err != nil {
		return err
	}
	if part != "" {
		return sqlconn.Fatal("", plugins.ReasonSchema, remedy.Hint("the table has its old rows. Remove that, then %s, and add it again afterwards", remedy.Resume.Of(w.Setup.Run)),
			"somebody has changed the table during the run: it has %s now, which could change the rows", part)
	}
	target, err := s.DescribeTable(ctx, w.Target)
	if err != nil {
		return err
	}
	return w.RefuseChangedColumns(target, staged)
}

// RefuseChangedColumns accepts columns that are new or wider.
func (w *Writer) RefuseChangedColumns(target, staged *sqldb.Table) error {
	for _, was := range staged.Columns {
		var change string
		switch now, isThere := target.Column(was.Name); {
		case was.Generated && (!isThere || now.Generated):
			continue
		case !isThere:
			change = "was dropped or renamed"
		case now.Generated != was.Generated:
			change = "has got or lost its expression"
		case now.SourceType != was.SourceType && !isWidened(was.Column, now.Column):
			change = fmt.Sprintf("is %s instead of %s", now.SourceType, was.SourceType)
		default:
			continue
		}
		return sqlconn.Fatal("", plugins.ReasonSchema, w.alteredHint(), "somebody has changed the table during the run: column %q %s", was.Name, change)
	}
	return nil
}

// plainType matches the exact numbers, and the texts without padding. Their limits say all about their values.
var plainType = lazyregexp.New(`^((tiny|small|medium|big)?int|integer|numeric|decimal|varchar|character varying|(tiny|medium|long)?text)(\([0-9,]+\))?( unsigned)?$`)

func isWidened(was, now plugins.Column) bool {
	return plainType().MatchString(was.SourceType) && plainType().MatchString(now.SourceType) && sqlddl.Covers(now, was)
}

func (w *Writer) alteredHint() plugins.Advice {
	return remedy.Hint("the table has its old rows. Undo that change, and then %s. Or start a run with a new id and %s",
		remedy.Resume.Of(w.Setup.Run), remedy.GiveUp.To(w.Setup.Run))
}

// explainRefusedRow explains why the target refuses a row that its staging table has taken. It leaves out the server's
// message, which may have values.
func (w *Writer) explainRefusedRow(failure error) error {
	if _, isExplained := errors.AsType[*plugins.Error](failure); failure == nil || isExplained || w.System.FindInterference == nil {
		return failure
	}
	if w.Migrator.Plan.Rebuilds() { // the staging table of a rebuild has fewer rules than the new table
		return failure
	}
	row, isRowError := w.System.RefusedRow(failure)
	if !isRowError {
		return failure
	}
	return sqlconn.Fatal("", plugins.ReasonSchema, w.alteredHint(), "somebody has changed the table during the run, and now it refuses a row (%s)", row.Code)
}
