package hive

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/upgrade"
	"github.com/weft-hadoop/weft/plugins"
)

// doBeginSync comes before doInsert in a sync. It stores the record as a property of the table, and drops the partitions that
// get no rows. In this order no new row is lost if Hive spells the name of a partition in another way.
const doBeginSync = "beginSync"

// syncBeginning is the data of doBeginSync.
type syncBeginning struct {
	Rows   int64           `json:"rows"`
	Loaded map[string]bool `json:"loaded"`
}

// syncPropertyPrefix begins the table properties in which a transactional table keeps the records of its syncs.
const syncPropertyPrefix = "weft.synced."

// syncProperty names the property that has the record.
func (d *definition) syncProperty() string {
	sum := sha256.Sum256([]byte(d.syncScope()))
	return fmt.Sprintf("%s%x", syncPropertyPrefix, sum[:8])
}

// emptyVersionProperty names the property that has the job's last version without partitions.
func (w *writer) emptyVersionProperty() string {
	return fmt.Sprintf("%sby-%.8x", syncPropertyPrefix, sha256.Sum256([]byte(w.setup.Job)))
}

// loadRecordProperty reads the record of a transactional table.
func (w *writer) loadRecordProperty(ctx context.Context) (plugins.SyncRecord, error) {
	var record plugins.SyncRecord
	err := w.withTable(ctx, func(_ *metastore.Client, t *metastore.Table) error {
		record.Text = recordIn(t, w.planned.syncProperty())
		return nil
	})
	return record, unlessMissing(err)
}

func unlessMissing(err error) error {
	if errors.Is(err, metastore.ErrNotFound) {
		return nil
	}
	return err
}

// recordIn returns the record in a property.
func recordIn(t *metastore.Table, key string) string {
	if record, isConverted := upgrade.RecordInHiveProperty(t.Parameters[key]); isConverted {
		return record
	}
	return string(metastore.ReadLongProperty(t.Parameters, key))
}

// recordStatement stores a record.
func (w *writer) recordStatement(text string) string {
	return w.propertyStatement(metastore.LongProperty(w.planned.syncProperty(), []byte(text)))
}

// beginSyncOp refuses a partition that cannot be dropped.
func (w *writer) beginSyncOp(ctx context.Context, what syncBeginning) (op plugins.Op, _ error) {
	if _, err := w.dropStatements(ctx, what.Loaded); err != nil {
		return op, err
	}
	data, err := json.Marshal(what)
	return plugins.Op{Do: doBeginSync, Label: "begin the sync of " + w.fullName(), IsLong: true,
		Changes: &plugins.Changes{Inserted: what.Rows, Deleted: plugins.UnknownRows}, Data: data}, err
}

// dropStatements returns those that drop the partitions of the sync which get no rows.
func (w *writer) dropStatements(ctx context.Context, loaded map[string]bool) (statements []string, _ error) {
	d := w.planned
	if !d.isDynamic() {
		return nil, nil
	}
	var names []string
	err := w.withUnalteredTable(ctx, func(client *metastore.Client, t *metastore.Table) (err error) {
		names, err = partitionNames(ctx, client, t)
		return err
	})
	for _, name := range slices.DeleteFunc(names, func(name string) bool { return loaded[name] || !d.mayLoad(name) }) {
		var keys []string
		for i, value := range metastore.ValuesOf(name) {
			if partitionLiteral(value) == "" {
				return nil, w.fatal(plugins.ReasonConfig, dropByHand, "the source has lost partition %s, whose name weft cannot write in a statement", name)
			}
			keys = append(keys, quoteName(d.Keys[i].Name)+"="+partitionLiteral(value))
		}
		statements = append(statements, "ALTER TABLE "+w.quotedName()+" DROP IF EXISTS PARTITION ("+strings.Join(keys, ", ")+")")
	}
	return statements, err
}

const dropByHand = "drop that partition in Hive, and sync again"

// beginSync applies doBeginSync.
func (w *writer) beginSync(ctx context.Context, op plugins.Op) error {
	var what syncBeginning
	if err := json.Unmarshal(op.Data, &what); err != nil {
		return &plugins.Error{Class: plugins.Bug, Err: err}
	}
	drops, err := w.dropStatements(ctx, what.Loaded)
	if err != nil {
		return err
	}
	record := upgrade.RecordOfRows(what.Rows)
	if op.Record != nil {
		record = op.Record.New
	}
	statements := slices.Insert(drops, 0, w.recordStatement(record))
	if name := w.planned.versionName(); len(what.Loaded) == 0 && name != "" {
		statements = append(statements, w.propertyStatement(metastore.LongProperty(w.emptyVersionProperty(), []byte(name))))
	}
	err = w.inSession(ctx, whyStaged, func(s *hiveserver.Session) error { return execAll(ctx, s, statements...) })
	if err != nil {
		return err
	}
	left, err := w.dropStatements(ctx, what.Loaded)
	if len(left) > 0 {
		return w.fatal(plugins.ReasonMismatch, dropByHand, "a partition is still there after %s", left[0])
	}
	return err
}
