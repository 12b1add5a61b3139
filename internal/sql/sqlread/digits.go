package sqlread

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/numeric"
	"github.com/weft-hadoop/weft/plugins"
)

// NaNKeeper is a Database whose decimals may be NaN or infinite.
type NaNKeeper interface {
	// KeepsNaN reports whether the reader delivers those values of a column as they are.
	KeepsNaN(column string) bool
}

var errNotCounted = errors.New("the server cannot count the digits of the values that the reader delivers")

// MayHaveEffects reports whether the job's own SQL could change anything when it runs.
func (r *Reader) MayHaveEffects() bool {
	texts := []string{r.Job.Where, r.Job.SelectedExpressions()}
	for endpoint, e := range r.Job.Endpoints {
		for i := range e.Queries {
			query := r.Job.RawQuery(Split{Endpoint: endpoint, Table: i})
			if start := strings.ToLower(query); !strings.Contains(start, "select") { // it names a procedure
				return true
			}
			texts = append(texts, query)
		}
	}
	return slices.ContainsFunc(texts, r.Job.Syntax.MayHaveEffects)
}

// CountDigits lets the server find the digits of some decimal columns, in the rows that the run would read. It sends one
// query for each of about so many splits. After an error the caller can still read the rows.
func (r *Reader) CountDigits(ctx context.Context, columns []int, splits int) ([]plugins.Digits, error) {
	if r.Job.DecimalsAreFloats {
		return nil, errNotCounted
	}
	var aggregates []string
	for _, i := range columns {
		name := r.Job.Quote(r.Setup.Columns[i].Name)
		aggregates = append(aggregates, "MAX(ABS("+name+"))", "MAX("+fractionDigitsSQL(name)+")")
	}
	found := make([]plugins.Digits, len(columns))
	err := r.aggregate(ctx, aggregates, splits, func(row []*string) error {
		for n, i := range columns {
			d, err := r.parseDigits(r.Setup.Columns[i].Name, row[2*n], row[2*n+1])
			if err != nil {
				return err
			}
			found[n] = numeric.MaxDigits(found[n], d)
		}
		return nil
	})
	return found, err
}

// AreNumbers reports for some untyped columns of SQLite whether they have values, and only finite numbers.
func (r *Reader) AreNumbers(ctx context.Context, columns []int) ([]bool, error) {
	var aggregates []string
	for _, i := range columns { // each text and blob is larger than all numbers, and + keeps a cast from converting these
		aggregates = append(aggregates, "MIN(+"+r.Job.Quote(r.Setup.Columns[i].Name)+" BETWEEN -1e308 AND 1e308)")
	}
	areNumbers, hasOthers := make([]bool, len(columns)), make([]bool, len(columns))
	err := r.aggregate(ctx, aggregates, 1, func(row []*string) error {
		for n, all := range row {
			if all != nil {
				hasOthers[n] = hasOthers[n] || *all != "1"
				areNumbers[n] = !hasOthers[n]
			}
		}
		return nil
	})
	return areNumbers, err
}

// aggregate passes on the results of some aggregates for each of about so many splits.
func (r *Reader) aggregate(ctx context.Context, aggregates []string, splits int, visit func(row []*string) error) error {
	list, err := r.Splits(ctx, splits)
	if err != nil {
		return err
	}
	for _, split := range list {
		s, _, err := r.Job.ParseSplit(split, "")
		if err != nil {
			return err
		}
		s.Ordered = false
		query := "SELECT " + strings.Join(aggregates, ", ") + " FROM (" + r.Job.Statement(s, r.Setup.Columns, nil) + "\n) weft_numbers"
		row, err := r.db.QueryRow(ctx, s.Endpoint, query)
		if err != nil {
			return r.db.WrapError("count the digits in "+r.Job.Subject(s), err)
		}
		if err := visit(row); err != nil {
			return err
		}
	}
	return nil
}

// parseDigits takes the largest absolute value of a column, and its most digits after the point. Both are nil without rows.
func (r *Reader) parseDigits(column string, largest, fraction *string) (d plugins.Digits, err error) {
	if largest == nil {
		return d, nil
	}
	d, ok := numeric.DigitsOf([]byte(*largest))
	if keeper, isKeeper := r.db.(NaNKeeper); !ok || d.HasNaN && (!isKeeper || !keeper.KeepsNaN(column)) {
		return d, errNotCounted
	}
	d.Fraction, err = strconv.Atoi(sqlconn.Text(fraction))
	return d, err
}

// fractionDigitsSQL returns standard SQL for the digits after the point of a value. It may give a few more above 40.
func fractionDigitsSQL(name string) string {
	const exact, most = 40, 76 // no target with a limit has more
	var b strings.Builder
	fmt.Fprintf(&b, "CASE WHEN %s IS NULL THEN 0", name)
	for n := 0; n <= most; n++ {
		if n <= exact || n%4 == 0 {
			fmt.Fprintf(&b, " WHEN %[1]s = ROUND(%[1]s, %[2]d) THEN %[2]d", name, n)
		}
	}
	fmt.Fprintf(&b, " ELSE %d END", most+1)
	return b.String()
}
