package sqlapply

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// A follower keeps a table open for weeks. This file notices that somebody has altered the table meanwhile.

var _ changelog.AlterationFinder = (*applier)(nil)

// foreignKeysEvery is how often an applier reads all foreign keys again. That takes seconds in a large catalog.
const foreignKeysEvery = 10 * time.Minute

// IsAltered implements changelog.AlterationFinder.
func (a *applier) IsAltered(ctx context.Context, table changelog.AppliedTable) (bool, error) {
	t := table.(*appliedTable)
	system := &t.writer.System
	now, err := a.session.DescribeTable(ctx, t.writer.LoadTable())
	if system.IsTableMissing(err) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	if !haveOneDefinition(t.table, now) {
		return true, nil
	}
	trigger, err := system.FindTrigger(ctx, a.session, t.writer.Target)
	if err != nil || trigger != "" {
		return err == nil, err
	}
	return a.haveForeignKeysChanged(ctx)
}

func haveOneDefinition(a, b *sqldb.Table) bool {
	isSame := func(a, b sqldb.TargetColumn) bool { return reflect.DeepEqual(a.Column, b.Column) }
	return slices.EqualFunc(a.Columns, b.Columns, isSame) && reflect.DeepEqual(a.Keys, b.Keys) && reflect.DeepEqual(a.OtherKeys, b.OtherKeys)
}

func (a *applier) haveForeignKeysChanged(ctx context.Context) (bool, error) {
	if time.Since(a.foreignKeysRead) < foreignKeysEvery {
		return false, nil
	}
	now, err := a.lead.ReadForeignKeys(ctx, a.session)
	if err != nil {
		return false, err
	}
	a.foreignKeysRead = time.Now()
	return !slices.Equal(sortedTexts(a.foreignKeys), sortedTexts(now)), nil
}

func sortedTexts(foreignKeys sqlcatalog.ForeignKeys) (texts []string) {
	for _, l := range foreignKeys {
		texts = append(texts, fmt.Sprint(l))
	}
	slices.Sort(texts)
	return texts
}
