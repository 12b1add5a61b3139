package sqldb

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// The ledger of a table is in the checkpoint table, so that no account needs a further privilege. Each text is a row with
// the split ledgerSplit. Its revision is in the column generation.

const (
	ledgerSplit = -2
	// ledgerPrefix begins the column run of such a row. No run id begins with an underscore.
	ledgerPrefix = "_ledger "
	// outsideOfLedgers lets the server skip those rows by the key, which compares bytes. Their number grows with the tables.
	outsideOfLedgers = "({run} < '_ledger' OR {run} > '_ledger!')"
)

// LedgerHome implements ledger.Keeper. A job without checkpoints has no ledger in its target.
func (db *Database) LedgerHome(context.Context) (*ledger.Home, error) {
	if !db.Config.ExactlyOnce {
		return nil, nil
	}
	return &ledger.Home{Store: ledgerStore{db}, Table: db.Target.Name, Checkpoints: ledgerStore{db}, Database: ledgerStore{db},
		Prepare: ledgerStore{db}.prepare}, nil
}

// ledgerStore is the ledger.Store and the ledger.Database of a table.
type ledgerStore struct{ db *Database }

// Place implements ledger.Store.
func (l ledgerStore) Place() string { return "table " + l.db.CheckpointTable().String() }

func (l ledgerStore) prepare(ctx context.Context) error {
	s, err := l.db.Connect(ctx)
	if err != nil {
		return err
	}
	return l.db.System.WrapError("create "+l.Place(), l.db.Checkpoints().Create(ctx, s))
}

// isUnprepared matches the errors that Prepare removes, or explains better.
func (l ledgerStore) isUnprepared(err error) bool {
	return err != nil && (l.db.System.IsTableMissing(err) || plugins.ReasonOf(l.db.System.WrapError("", err)) == plugins.ReasonPermission)
}

// Get implements ledger.Store.
func (l ledgerStore) Get(ctx context.Context, name string) (text string, revision int64, _ error) {
	s, err := l.db.Connect(ctx)
	if err != nil {
		return "", 0, err
	}
	query := l.db.Checkpoints().expand("SELECT {generation}, {manifest} FROM {} WHERE {run} = ? AND {split} = ?")
	row, err := sqlconn.FirstRow(l.db.IfExists(s, l.db.CheckpointTable()).Query(ctx, query, ledgerPrefix+name, ledgerSplit))
	if l.isUnprepared(err) || err == nil && row == nil {
		return "", 0, nil
	}
	if err == nil {
		text = sqlconn.Text(row[1])
		revision, err = strconv.ParseInt(sqlconn.Text(row[0]), 10, 64)
	}
	return text, revision, l.db.System.WrapError("read the ledger in "+l.Place(), err)
}

// Put implements ledger.Store.
func (l ledgerStore) Put(ctx context.Context, name, text string, revision int64) error {
	s, err := l.db.Connect(ctx)
	if err != nil {
		return err
	}
	if revision == 0 && l.db.isMissing(ctx, s, l.db.CheckpointTable()) {
		return ledger.ErrNotPrepared
	}
	c := l.db.Checkpoints().Of(ledgerPrefix + name)
	changed := int64(1)
	err = DefaultBackoff().Do(ctx, l.db.System.IsLockConflict, func() (err error) {
		if revision == 0 {
			return c.insert(ctx, s, ledgerSplit, CheckpointRow{Generation: 1, manifest: text})
		}
		const update = "UPDATE {} SET {generation} = ?, {changed} = CURRENT_TIMESTAMP, {manifest} = ? WHERE {run} = ? AND {split} = ? AND {generation} = ?"
		changed, err = s.Exec(ctx, c.expand(update), revision+1, text, c.Run, ledgerSplit, revision)
		return err
	})
	switch {
	case err == nil && changed != 1:
		return ledger.ErrChanged
	case l.isUnprepared(err):
		return fmt.Errorf("%w: %w", ledger.ErrNotPrepared, l.db.System.WrapError("write "+l.Place(), err))
	case err != nil && revision == 0:
		if _, found, _ := l.Get(ctx, name); found > 0 { // err says more than a second error
			return ledger.ErrChanged
		}
	}
	return l.db.System.WrapError("write the ledger in "+l.Place(), err)
}

// CommittedUnits implements ledger.Checkpoints.
func (l ledgerStore) CommittedUnits(ctx context.Context) (units []plugins.Manifest, isComplete bool, _ error) {
	s, err := l.db.Connect(ctx)
	if err != nil {
		return nil, false, err
	}
	units, isComplete, err = l.db.Checkpoints().CommittedUnits(ctx, s)
	return units, isComplete, l.db.System.WrapError("read "+l.Place(), err)
}

// CommittedUnits returns the units that a run has committed, as the method of ledger.Checkpoints does. It serves any run.
func (c Checkpoints) CommittedUnits(ctx context.Context, conn Conn) (units []plugins.Manifest, isComplete bool, _ error) {
	rows, err := c.SealedSplits(ctx, conn, 0)
	if err != nil {
		return nil, false, err
	}
	for _, row := range rows {
		newest, err := row.NewestUnit()
		before := row.progress().Before
		if err != nil || before == nil {
			return nil, false, err
		}
		units = append(units, ledger.UnitsUpTo(*newest, before.Counters, before.Hash)...)
	}
	slices.SortStableFunc(units, func(a, b plugins.Manifest) int { return cmp.Compare(a.Split, b.Split) })
	return units, true, nil
}

// forgetSyncs removes the ledgers of some tables whose loads were all syncs. A repeated sync can double no row.
func (db *Database) forgetSyncs(ctx context.Context, tables []sqlconn.Table) error {
	s, err := db.Connect(ctx)
	if err != nil {
		return err
	}
	for schema, names := range namesBySchema(tables) {
		beside := db.Beside(sqlconn.Table{Schema: schema})
		c := beside.Checkpoints()
		rows, err := db.IfExists(s, beside.CheckpointTable()).Query(ctx, c.expand("SELECT {run} FROM {} WHERE {split} = ?"), ledgerSplit)
		if err != nil && !db.System.IsTableMissing(err) {
			return db.System.WrapError("read "+c.Table, err)
		}
		textsByLedger := map[string][]string{}
		for _, row := range rows {
			key := sqlconn.Text(row[0])
			prefix := key[:strings.IndexByte(key, '-')+1]
			textsByLedger[prefix] = append(textsByLedger[prefix], key)
		}
		for _, name := range names {
			one := ledger.Ledger{Store: ledgerStore{beside}, Table: name}
			if err := c.deleteLedgerOfSyncs(ctx, s, one, textsByLedger[ledgerPrefix+one.NamePrefix()]); err != nil {
				return db.System.WrapError("remove the ledger of "+name, err)
			}
		}
	}
	return nil
}

func (c Checkpoints) deleteLedgerOfSyncs(ctx context.Context, s Session, l ledger.Ledger, keys []string) error {
	if len(keys) == 0 {
		return nil
	}
	h, err := l.Read(ctx)
	if err != nil || h.HasCopies {
		return err
	}
	for _, key := range keys {
		if err := c.Of(key).Delete(ctx, s); err != nil {
			return err
		}
	}
	return nil
}
