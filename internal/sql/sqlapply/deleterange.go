package sqlapply

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqllookup"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// DeleteRange implements changelog.AppliedTable.
func (t *appliedTable) DeleteRange(ctx context.Context, column int, r cdc.Range) (int64, error) {
	w := t.writer
	if w.Config.Sync.Deletes == rowsync.Keep {
		return 0, nil
	}
	condition, err := t.rangeCondition(column, r)
	if err != nil {
		return 0, fmt.Errorf("a partition was dropped: %w", err)
	}
	op, marks := "delete the rows of a dropped partition from "+w.Target.String(), w.SoftDeleteStatement(t.table)
	if marks == "" {
		if child, err := t.findChild(ctx, condition); err != nil {
			return 0, w.System.WrapError(op, err)
		} else if child != nil {
			return 0, fmt.Errorf("the rows of a dropped partition still have children in %s", child.Child)
		}
	}
	rows, err := t.deleteRows(ctx, marks, condition)
	return rows, w.System.WrapError(op, err)
}

func (t *appliedTable) rangeCondition(column int, r cdc.Range) (string, error) {
	w := t.writer
	if to := w.Migrator.Plan.Written[column]; !keepsOrder(w.Setup.Columns[column], to, w.Setup.Zone) || w.System.HasManySpellings(to) {
		return "", errors.New("the target may order the values of its column in another way")
	}
	f, err := sqllookup.NewFinder(w, t.table, []int{column}, nil)
	if err != nil {
		return "", err
	}
	name := w.System.Quote(f.Named[0].Name)
	terms := []string{name + " IS NOT NULL"}
	for _, side := range []struct {
		bound   string
		compare func([]sqlread.KeyColumn, sqlread.Tuple) string
	}{{r.From, f.SQL.AtOrAfter}, {r.To, f.SQL.Before}} {
		if side.bound == "" {
			continue
		}
		value, err := t.targetValue(f, side.bound)
		if err != nil {
			return "", err
		}
		terms = append(terms, side.compare(f.Named, sqlread.Tuple{value}))
	}
	condition := strings.Join(terms, " AND ")
	if r.HasNull {
		condition += " OR " + name + " IS NULL"
	}
	return "(" + w.LiveCondition(t.table) + " AND (" + condition + "))", nil
}

// targetValue converts a bound as the values of its column are converted. An instant ends with Z or with its offset.
func (t *appliedTable) targetValue(f *sqllookup.Finder, bound string) (string, error) {
	w := t.writer
	from := sqllookup.PickColumns(w.Setup.Columns, f.Columns)
	if strings.HasSuffix(bound, "Z") && from[0].Kind != plugins.KindTimestamp {
		return "", errors.New("its bound is an instant, but the job reads local times")
	}
	values, err := sqllookup.ParseValues([][]*string{{&bound}}, w.Setup.Columns, f.Columns)
	if err != nil {
		return "", err
	}
	convert, err := special.NewBatchConverter(from, t.written(f), w.Setup)
	if err != nil {
		return "", err
	}
	stored, _ := sqllookup.ConvertKeys(values, convert, f, t.written(f))
	if len(stored) == 0 {
		return "", errors.New("its bound is no value of the target's column")
	}
	return *rowkey.Values(stored[0])[0], nil
}

// keepsOrder reports whether the conversion of a column keeps the order of its values. The clock of a zone may go back.
func keepsOrder(from, to plugins.Column, zone *time.Location) bool {
	isTime := func(c plugins.Column) bool { return c.Kind == plugins.KindDatetime || c.Kind == plugins.KindTimestamp }
	switch {
	case sqllookup.IsExactNumber(from):
		return sqllookup.IsExactNumber(to)
	case isTime(from) && isTime(to):
		return from.Kind == to.Kind || zone == nil || zone.String() == "UTC"
	}
	return from.Kind == plugins.KindDate && to.Kind == plugins.KindDate
}
