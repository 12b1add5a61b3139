package cascades

import (
	"context"
	"io"
	"math"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

const errUnreadable = refusal("the target has rows that weft cannot read")

// storedRows is a reader of the rows in a target.
type storedRows struct {
	plugins.Reader
	columns []plugins.Column
	splits  []plugins.Split
	// names has the reader's name for each of rows.columns.
	names []string
}

// eachStored passes those rows of the target to visit that may refer to a deleted parent, and perhaps others.
func (r *rows) eachStored(ctx context.Context, links []*link, visit func(*plugins.Batch) error) (err error) {
	zone, err := time.LoadLocation(r.Spec.Setting.Zone)
	if err != nil {
		return err
	}
	stored := new(storedRows)
	defer func() {
		if stored.Reader != nil {
			job.Close("reader", stored.Reader, &err)
		}
	}()
	if r.plan.Kept != nil {
		err = r.openKept(stored)
	} else {
		err = r.openContents(ctx, stored, links, zone)
	}
	if err != nil {
		return err
	}
	var convert *plugins.BatchConverter
	var refused plugins.Refusals
	return stored.each(ctx, func(b *plugins.Batch) error {
		values, ok := changelog.Values{Columns: stored.columns, Batch: b}.Pick(stored.names)
		if !ok || len(b.Refused) > 0 {
			return errUnreadable
		}
		if convert == nil {
			if convert, err = plugins.NewBatchConverter(values.Columns, plainColumns(r.columns), zone); err != nil {
				return err
			}
		}
		refused.Reset(b.Rows)
		if convert.Convert(values.Batch, &refused); refused.Err() != nil {
			return errUnreadable
		}
		return visit(values.Batch)
	})
}

// plainColumns returns columns that take any value of their kinds.
func plainColumns(columns []plugins.Column) (plain []plugins.Column) {
	for _, c := range columns {
		plain = append(plain, plugins.Column{Name: c.Name, Kind: c.Kind, Precision: c.Precision, Scale: c.Scale, Nullable: true})
	}
	return plain
}

func (s *storedRows) each(ctx context.Context, visit func(*plugins.Batch) error) error {
	b := plugins.NewBatch(s.columns)
	for _, split := range s.splits {
		err := s.Open(ctx, split, "")
		for err == nil {
			b.Reset(s.columns)
			if err = s.Read(ctx, b); err == nil {
				err = visit(b)
			}
		}
		if err != io.EOF {
			return err
		}
	}
	return nil
}

// openKept reads the version from which a plugins.Renewer continues. That may be the partition of another day.
func (r *rows) openKept(stored *storedRows) (err error) {
	stored.columns, stored.splits = r.plan.Target, r.plan.Splits[r.plan.Kept.FirstSplit:]
	for _, i := range r.written {
		stored.names = append(stored.names, r.plan.Target[i].Name)
	}
	stored.Reader, err = r.Spec.NewReader(r.Registry, r.Run, r.plan.Plan, quiet)
	return err
}

// openContents reads the target as weft diff does.
func (r *rows) openContents(ctx context.Context, stored *storedRows, links []*link, zone *time.Location) error {
	contents, err := r.contents(ctx)
	if err != nil {
		return err
	}
	for _, i := range r.written {
		name := r.plan.Plan.Columns[i].Name
		if len(contents.Names) > 0 {
			name = contents.Names[i]
		}
		stored.names = append(stored.names, name)
	}
	setup := plugins.Setup{Run: r.Run, Dialect: plugins.DialectNative, Channel: 1, Zone: zone, MaxRowBytes: math.MaxInt32, Pool: r.Spec.Pool, Log: quiet}
	if setup.Columns, err = r.describe(ctx, contents, setup, stored.names); err != nil {
		return err
	}
	if stored.Reader, err = contents.NewReader(setup); err != nil {
		return err
	}
	stored.columns, stored.splits = setup.Columns, []plugins.Split{{Label: "everything", Rows: -1}}
	search := rowsync.Search{Columns: stored.names, AnyOf: r.numbersOf(links, stored)}
	if err := narrow(ctx, stored.Reader, search); err != nil {
		return err
	}
	if splitter, ok := plugins.As[plugins.Splitter](stored.Reader); ok {
		stored.splits, err = splitter.Splits(ctx, 1)
	}
	return err
}

func (r *rows) contents(ctx context.Context) (_ plugins.Contents, err error) {
	writer, err := r.Spec.NewWriter(r.Registry, r.Run, r.plan.Plan, quiet)
	if err != nil {
		return plugins.Contents{}, err
	}
	defer job.Close("writer", writer, &err)
	target, ok := plugins.As[plugins.ComparableWriter](writer)
	if !ok {
		return plugins.Contents{}, refusal("weft cannot read the target")
	}
	return target.Contents(ctx)
}

// describe returns the columns that a reader of the target delivers if it is asked for some.
func (r *rows) describe(ctx context.Context, contents plugins.Contents, setup plugins.Setup, names []string) (columns []plugins.Column, err error) {
	reader, err := contents.NewReader(setup)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	if schemaless, ok := plugins.As[plugins.SchemalessReader](reader); ok && schemaless.HasNoSchema() {
		columns = plainColumns(r.columns)
		for i := range columns {
			columns[i].Name = names[i]
		}
		return columns, nil
	}
	describer, _ := plugins.As[plugins.Describer](reader) // Contents promises one
	all, err := describer.Describe(ctx)
	if err != nil || !canNarrow(reader) {
		return all, err
	}
	for _, name := range names {
		at := indexOf(all, name)
		if at < 0 {
			return nil, lacksColumns(r.Name, []string{name})
		}
		columns = append(columns, all[at])
	}
	return columns, nil
}

func canNarrow(reader plugins.Reader) bool {
	_, isDatabase := plugins.As[sqlread.SharedReader](reader)
	_, isSearcher := plugins.As[rowsync.Searcher](reader)
	return isDatabase || isSearcher
}

// narrow lets the server of the target do as much of a search as it can.
func narrow(ctx context.Context, reader plugins.Reader, search rowsync.Search) error {
	if database, ok := plugins.As[sqlread.SharedReader](reader); ok {
		shared := database.Shared()
		shared.Job.Where = search.Condition(shared.Job.Quote)
	}
	if searcher, ok := plugins.As[rowsync.Searcher](reader); ok {
		return searcher.Narrow(ctx, search)
	}
	return nil
}

// maxListed is the length of a list that each server takes. With more deleted parents, weft reads all rows of the target.
const maxListed = 1000

// numbersOf returns rowsync.Search.AnyOf. Only integers are equal in each server exactly if they are in the source.
func (r *rows) numbersOf(links []*link, stored *storedRows) (anyOf []rowsync.Numbers) {
	for _, l := range links {
		first := r.foreignKeys[l][0]
		at := indexOf(stored.columns, stored.names[first])
		isNumber := at >= 0 && isInteger(stored.columns[at].Kind) && isInteger(r.plan.Target[r.written[first]].Kind)
		if !isNumber || !l.deleted.hasOnlyNumbers() || len(l.deleted.numbers) > maxListed {
			return nil
		}
		anyOf = append(anyOf, rowsync.Numbers{Column: stored.columns[at].Name, Values: slices.Clone(l.deleted.numbers)})
	}
	return anyOf
}
