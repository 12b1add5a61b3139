package sqlapply

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqllookup"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// The audit finds extra rows by their keys. It turns each key of the target back into the types of the source, and looks it
// up there. A key that came back as another value would make a right row look extra.

// isReversible reports whether a value of a key comes back from the target as the source can find it again.
func isReversible(from, to plugins.Column, form readback.Form, zone *time.Location) bool {
	if form != readback.Exact { // the source must ignore the same padding or spelling
		family, _, _ := strings.Cut(strings.ToLower(from.SourceType), "(")
		return from.Kind == to.Kind && slices.Contains([]string{"char", "character", "bpchar", "binary", "uuid"}, strings.TrimSpace(family))
	}
	switch from.Kind {
	case plugins.KindInt64, plugins.KindUint64, plugins.KindBool:
		return sqllookup.IsExactNumber(to) || to.Kind == plugins.KindBool && from.Kind == to.Kind || to.Kind == plugins.KindString
	case plugins.KindDecimal:
		isUnlimited := to.Kind == plugins.KindDecimal && to.Precision == 0
		hasAllDigits := from.Precision > 0 && to.Scale >= from.Scale
		refusesMoreDigits := to.Rules == "" // only the rules of FlinkX and DataX round
		return isUnlimited || sqllookup.IsExactNumber(to) && (hasAllDigits || refusesMoreDigits) || to.Kind == plugins.KindString
	case plugins.KindDatetime, plugins.KindTimestamp:
		return keepsOrder(from, to, zone) && to.Scale >= from.Scale
	case plugins.KindTime:
		return to.Kind == from.Kind && to.Scale >= from.Scale
	case plugins.KindDate, plugins.KindString, plugins.KindBytes:
		return to.Kind == from.Kind
	}
	return false
}

// keyReader reads the keys of the live rows of a target.
type keyReader struct {
	*sqllookup.TargetRows
	// columns describes the key in the source, and toSource converts into those types.
	columns  []plugins.Column
	toSource *plugins.BatchConverter
}

func (t *auditedTable) openKeys(ctx context.Context) (err error) {
	if t.keys != nil {
		return nil
	}
	w, written := t.writer, t.written(t.key)
	r := &keyReader{columns: sqllookup.PickColumns(w.Setup.Columns, t.key.Columns)}
	if r.toSource, err = plugins.NewBatchConverter(written, r.columns, w.Setup.Zone); err != nil {
		return changelog.ErrNoOrder
	}
	if r.TargetRows, err = sqllookup.ReadTarget(ctx, w, t.table, written, w.Migrator.Plan.ComparedKey); err != nil {
		return err
	}
	t.keys = r
	return nil
}

func (t *auditedTable) closeKeys() {
	if t.keys != nil {
		_ = t.keys.Reader.Close() // it has only read
	}
	t.keys = nil
}

// sourceKeys changes its batch. It refuses a key that no row of the source would get in the target, such as 07 for a number.
// Such a row would pass for the one with the key 7.
func (t *auditedTable) sourceKeys(ctx context.Context, b *plugins.Batch) ([]string, error) {
	r, stored := t.keys, t.key.Keys(t.key.Settled(b))
	for i, form := range r.Forms { // the padding of the target may be longer than a value of the source can be
		if v := &b.Columns[i]; form == readback.WithoutSpacePadding {
			var trimmed plugins.Vector
			readback.NormalizeVector(&trimmed, v, form)
			trimmed.Kind = v.Kind
			*v = trimmed
		}
	}
	r.toSource.Convert(b, &r.Refused)
	if len(b.Refused) > 0 || r.Refused.Len() > 0 {
		return nil, changelog.ErrUnknownKey
	}
	keys := changelog.Values{Columns: r.columns, Batch: b}.Keys()
	again, err := t.TargetKeys(ctx, b)
	hasTwins := len(slices.Compact(slices.Sorted(slices.Values(keys)))) < len(keys)
	if err == nil && (hasTwins || !slices.Equal(again, stored)) {
		err = changelog.ErrUnknownKey
	}
	return keys, err
}

// KeysBetween implements changelog.AuditedTable.
func (t *auditedTable) KeysBetween(ctx context.Context, after, last string, most int) (keys []string, ok bool, _ error) {
	if err := t.openKeys(ctx); err != nil {
		return nil, false, err
	}
	r, terms := t.keys, []string{"1 = 1"}
	for _, side := range []struct {
		key     string
		compare func([]sqlread.KeyColumn, sqlread.Tuple) string
	}{{after, r.SQL.After}, {last, r.SQL.AtOrBefore}} {
		if side.key == "" {
			continue
		}
		bound := t.boundOf(side.key)
		if bound == nil {
			return nil, false, nil
		}
		terms = append(terms, side.compare(r.TargetRows.Columns, bound))
	}
	err := r.Each(ctx, strings.Join(terms, " AND "), func(b *plugins.Batch) error {
		some, err := t.sourceKeys(ctx, b)
		keys = append(keys, some...)
		if len(keys) > most {
			return sqllookup.ErrWideRange
		}
		return err
	})
	if err == nil {
		return keys, true, nil
	}
	t.closeKeys()
	if errors.Is(err, sqllookup.ErrWideRange) {
		return nil, false, nil
	}
	return nil, false, err
}

// boundOf returns the values of a source key in the target; nil if the target cannot have them.
func (t *auditedTable) boundOf(key string) (bound sqlread.Tuple) {
	b := plugins.NewBatch(t.keys.columns)
	if rowkey.AppendRow(b, key) != nil {
		return nil
	}
	stored, _ := t.ConvertKeys(b)
	for _, key := range stored {
		for _, value := range rowkey.Values(key) {
			bound = append(bound, *value)
		}
	}
	return bound
}

// ListKeys implements changelog.AuditedTable. A cursor is a position of the target's reader.
func (t *auditedTable) ListKeys(ctx context.Context, cursor []byte, most int) (keys []string, next []byte, _ error) {
	if err := t.openKeys(ctx); err != nil {
		return nil, nil, err
	}
	r := t.keys
	r.Job.Where = r.IsLive
	splits, err := r.Reader.Splits(ctx, 1)
	if err != nil {
		return nil, nil, err
	}
	if err := r.Reader.(sqlread.SchemaLister).Shared().OpenPage(ctx, splits[0], plugins.Position(cursor), most); err != nil {
		return nil, nil, err
	}
	err = r.ReadOpen(ctx, func(b *plugins.Batch) error {
		some, err := t.sourceKeys(ctx, b)
		keys, next = append(keys, some...), []byte(b.Position)
		return err
	})
	if len(keys) < most {
		next = nil
	}
	return keys, next, err
}
