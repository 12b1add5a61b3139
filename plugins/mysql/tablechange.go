package mysql

import (
	"cmp"
	"context"
	"fmt"
	"hash/fnv"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// tableVersion returns a fingerprint of the job's columns. The plan stores it in every split, and it is
// compared before the split is read. All parts of a table must be moved with one definition.
func (r *Reader) tableVersion(ctx context.Context, s sqlread.Split) (string, error) {
	if err := r.connect(ctx, s.Endpoint); err != nil {
		return "", err
	}
	defs, err := r.definitions(ctx, r.Job.Statement(sqlread.Split{Endpoint: s.Endpoint, Table: s.Table}, nil, nil))
	if err != nil {
		return "", err
	}
	if r.IgnoresNewColumns() && r.Job.Column.All() && fingerprint(defs) != s.TableVersion {
		defs = slices.DeleteFunc(defs, func(d wire.ColumnDefinition) bool {
			return !slices.ContainsFunc(r.Setup.Columns, func(c plugins.Column) bool { return c.Name == d.Name })
		})
	}
	return fingerprint(defs), nil
}

// fingerprint hashes the properties that affect values. It omits those that differ between
// servers, such as display widths.
func fingerprint(defs []wire.ColumnDefinition) string {
	sum := fnv.New64a()
	for _, d := range defs {
		c := columnOf(d, "")
		fmt.Fprintf(sum, "%s\x00%d %d %t %t %d %d", d.Name, c.Kind, d.Type, d.Flags&wire.FlagNotNull != 0, d.Charset == wire.CharsetBinary, c.Precision, c.Scale)
		if c.Kind == plugins.KindString || c.Kind == plugins.KindBytes {
			fmt.Fprintf(sum, " %d", d.Length)
		}
		sum.Write([]byte{0})
	}
	return fmt.Sprintf("%016x", sum.Sum64())
}

// checkTableVersion refuses a split whose table has another definition than in the plan,
// and says what is different.
func (r *Reader) checkTableVersion(ctx context.Context, s sqlread.Split) error {
	if s.TableVersion == "" {
		return nil
	}
	now, err := r.tableVersion(ctx, s)
	if err != nil && !wire.IsServerError(err, wire.ErrNoSuchColumn, wire.ErrNoSuchTable) {
		return err
	}
	if now == s.TableVersion {
		return nil
	}
	hint := remedy.Hint("restore the old definition and %s continues; with %s it moves the table as it is now",
		remedy.Resume.Of(r.Setup.Run), remedy.FromScratch)
	what := r.DescribeSchemaChange(ctx, s)
	if what == "" && err != nil {
		what = err.Error()
	}
	return sqlconn.Fatal("", plugins.ReasonChanged, hint, "its definition has changed since the run was planned: %s",
		cmp.Or(what, "a column has another type, length, or takes NULL now or no more"))
}
