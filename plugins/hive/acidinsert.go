package hive

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// One statement moves the staged rows, and writes their number into the run's checkpoint table. Both are one
// transaction, which fails unless the statement has read all rows. A statement outlives the process that sent it,
// so each try has these steps:
//
//  1. Rename the folder of the rows. An earlier statement that has not read them all can now only fail.
//  2. Wait until the checkpoint table has no lock. An earlier statement that has read them all holds one until it ends.
//  3. Read the checkpoint table. If it is empty, no earlier statement has committed, and none ever will.
//  4. Send the statement, with the new name of the folder.
//
// docs/internals/decisions.md has the reasons.

// The operations of a commit plan for a transactional table.
const (
	doInsert  = "insert"
	doUnstage = "unstage"
)

// insertion is the data of doInsert.
type insertion struct {
	Rows       int64 `json:"rows"`
	Partitions int   `json:"partitions"`
}

func (w *writer) insertOp(what insertion) (plugins.Op, error) {
	data, err := json.Marshal(what)
	return plugins.Op{Do: doInsert, Label: fmt.Sprintf("insert %d rows into %s", what.Rows, w.fullName()), Output: w.fullName(), IsLong: true, Data: data}, err
}

// insert applies doInsert.
func (w *writer) insert(ctx context.Context, op plugins.Op) error {
	var what insertion
	if err := json.Unmarshal(op.Data, &what); err != nil {
		return &plugins.Error{Class: plugins.Bug, Err: err}
	}
	if isDone, err := w.hasNote(ctx, noteInserted); isDone || err != nil {
		return err
	}
	if err := w.addNote(ctx, notePlaced); err != nil {
		return err
	}
	err := w.inSession(ctx, whyStaged, func(s *hiveserver.Session) error {
		if what.Rows == 0 {
			return w.insertNothing(ctx, s)
		}
		return w.tryInsert(ctx, s, what)
	})
	if err != nil {
		return withHint(err, remedy.Hint("the staged rows are kept; fix the cause, then %s commits them once", remedy.Resume.Of(w.setup.Run)))
	}
	return w.addNote(ctx, noteInserted)
}

// withHint gives an error a hint, unless it has one.
func withHint[H remedy.Text](err error, hint H) error {
	if classed := (*plugins.Error)(nil); errors.As(err, &classed) && classed.Hint == "" {
		classed.WithAdvice(remedy.AsAdvice(hint))
	}
	return err
}

func (w *writer) tryInsert(ctx context.Context, s *hiveserver.Session, what insertion) error {
	try, err := w.folder.NextTry(ctx)
	if err != nil {
		return err
	}
	if try > 1 {
		if err := w.awaitStatements(ctx); err != nil {
			return err
		}
		if isDone, err := w.isInserted(ctx, s, what); isDone || err != nil {
			return err
		}
	}
	statement, err := w.prepareInsert(ctx, s, try, what)
	if err != nil {
		return err
	}
	w.setup.Log.Info("Hive inserts the rows", "server", s.Address(), "try", try)
	faultpoint.At("insert.rows.before")
	_, err = s.Exec(ctx, statement)
	faultpoint.At("insert.rows.after")
	if err != nil {
		return w.explainInsert(ctx, try, what, err)
	}
	isDone, err := w.isInserted(ctx, s, what)
	if err == nil && !isDone {
		return w.fatal(plugins.ReasonMismatch, "compare the table with the source before you resume", "Hive reports that the INSERT has succeeded, but %s has no row", w.quotedCheckpoint())
	}
	return err
}

// explainInsert returns the error of a try whose statement has failed. Hive tests CHECK constraints in that statement, so
// one staged row that violates a constraint fails each try until the constraint is dropped.
func (w *writer) explainInsert(ctx context.Context, try int, what insertion, cause error) error {
	if last, err := w.folder.LastTry(ctx); err == nil && last > try {
		return &plugins.Error{Class: plugins.Transient, Op: "another process of the run has taken the staged rows", Err: errors.New(cause.Error())}
	}
	if failure := (*hiveserver.Error)(nil); !errors.As(cause, &failure) {
		return cause
	}
	return withHint(cause, remedy.Hint("the log of HiveServer2 has the cause; ASSERT_TRUE there means that Hive did not find exactly %d rows in %s. "+
		"Fix the cause, then %s commits the rows once",
		what.Rows, w.folder.TryFolder(try), remedy.Resume.Of(w.setup.Run)))
}

// awaitStatements waits until no statement holds a lock on the checkpoint table.
func (w *writer) awaitStatements(ctx context.Context) error {
	for told := (time.Time{}); ; {
		var holders []int64
		err := w.withMetastore(func(client *metastore.Client) (err error) {
			holders, err = client.LockHolders(ctx, w.database, w.stagingName())
			return err
		})
		if err != nil || len(holders) == 0 {
			return err
		}
		if time.Since(told) > time.Minute {
			told = time.Now()
			w.setup.Log.Warn("waiting for the end of an earlier INSERT of this run", "hint",
				fmt.Sprintf("if its HiveServer2 has died, Hive ends it after hive.txn.timeout; or run in Hive: ABORT TRANSACTIONS %d", holders[0]))
		}
		if err := retry.Sleep(ctx, time.Second); err != nil {
			return err
		}
	}
}

// isInserted reads the checkpoint table.
func (w *writer) isInserted(ctx context.Context, s *hiveserver.Session, what insertion) (bool, error) {
	found, err := s.Query(ctx, "SELECT inserted FROM "+w.quotedCheckpoint())
	if err != nil || len(found.Rows) == 0 {
		return false, err
	}
	if count := found.Rows[0][0]; len(found.Rows) > 1 || count == nil || *count != strconv.FormatInt(what.Rows, 10) {
		return false, w.fatal(plugins.ReasonMismatch, "compare the table with the source", "%s does not record one INSERT of %d rows", w.quotedCheckpoint(), what.Rows)
	}
	return true, nil
}

// insertNothing loads a static partition, or a table, with no rows. Hive 3 keeps the old rows if an INSERT OVERWRITE has no new ones.
func (w *writer) insertNothing(ctx context.Context, s *hiveserver.Session) error {
	if w.planned.isDynamic() {
		return nil
	}
	var statements []string
	partition := w.planned.partitionClause()
	if partition != "" {
		statements = append(statements, "ALTER TABLE "+w.quotedName()+" ADD IF NOT EXISTS"+partition)
	}
	if w.config.mode == filetarget.Overwrite {
		statements = append(statements, "TRUNCATE TABLE "+w.quotedName()+partition)
	}
	return execAll(ctx, s, statements...)
}

// defaultPartitionsPerNode is the default of the lower one of Hive's limits.
const defaultPartitionsPerNode = 100

// prepareInsert gives a session the staging table of a try, and returns the statement that moves its rows.
// The table is temporary, so it ends with the session.
func (w *writer) prepareInsert(ctx context.Context, s *hiveserver.Session, try int, what insertion) (statement string, _ error) {
	d := *w.planned
	var staging *metastore.Table
	err := w.withUnalteredTable(ctx, func(_ *metastore.Client, t *metastore.Table) (err error) {
		d.Columns = t.Storage.Columns // those that were added during the run are NULL
		staging, err = w.stagingTable(t, w.folder.TryFolder(try))
		return err
	})
	if err != nil {
		return "", err
	}
	staging.Name, staging.PartitionKeys, staging.Storage.Columns = w.stagingName()+"_rows", nil, d.inFiles()
	// With predicate pushdown, an INSERT into two tables fails on a NOT NULL column. Vectorized, Hive damages binary values in text.
	first := []string{"CREATE TEMPORARY" + strings.TrimPrefix(createStatement(staging, d.Format.FileType), "CREATE"),
		"SET hive.optimize.ppd=false", "SET hive.vectorized.execution.enabled=false"}
	if d.isDynamic() {
		first = append(first, "SET hive.exec.dynamic.partition=true", "SET hive.exec.dynamic.partition.mode=nonstrict")
	}
	if what.Partitions > defaultPartitionsPerNode {
		first = append(first, fmt.Sprint("SET hive.exec.max.dynamic.partitions=", what.Partitions), fmt.Sprint("SET hive.exec.max.dynamic.partitions.pernode=", what.Partitions))
	}
	var values []string
	for _, c := range d.Columns {
		values = append(values, quoteName(c.Name))
	}
	for i := d.staticKeys(); i < len(d.Keys); i++ {
		if d.Static[i] == "" {
			values = append(values, quoteName(d.Keys[i].Name))
		} else {
			values = append(values, typedValue(d.Keys[i], d.Static[i]))
		}
	}
	verb := "INTO"
	if w.config.mode == filetarget.Overwrite {
		verb = "OVERWRITE"
	}
	return fmt.Sprintf("FROM %s\nINSERT %s TABLE %s%s SELECT %s\nINSERT INTO TABLE %s SELECT IF(ASSERT_TRUE(COUNT(*) = %d) IS NULL, COUNT(*), -1)",
		quoteTable(staging, ""), verb, w.quotedName(), d.partitionClause(), strings.Join(values, ", "), w.quotedCheckpoint(), what.Rows), execAll(ctx, s, first...)
}

// staticKeys counts the keys before the first dynamic one. Hive takes no static key after that.
func (d *definition) staticKeys() int { return slices.Index(append(slices.Clip(d.Static), ""), "") }

// partitionClause returns " PARTITION (dt='2026-03-01', region)"; "" for a table without keys.
func (d *definition) partitionClause() string {
	if len(d.Keys) == 0 {
		return ""
	}
	keys := make([]string, len(d.Keys))
	for i, key := range d.Keys {
		if keys[i] = quoteName(key.Name); i < d.staticKeys() {
			keys[i] += "=" + partitionLiteral(d.Static[i])
		}
	}
	return " PARTITION (" + strings.Join(keys, ", ") + ")"
}

// partitionLiteral returns a value for a PARTITION clause; "" if there is none. Some statements ignore escapes there.
func partitionLiteral(value string) string {
	if strings.ContainsFunc(value, func(c rune) bool { return c < ' ' || c == '\\' }) || strings.Contains(value, "${") {
		return ""
	}
	for _, quote := range []string{"'", `"`} {
		if !strings.Contains(value, quote) {
			return quote + value + quote
		}
	}
	return ""
}

// checkPartitionClause refuses a static value that a PARTITION clause cannot hold.
func (w *writer) checkPartitionClause(d *definition) error {
	for i, value := range d.Static[:d.staticKeys()] {
		if partitionLiteral(value) == "" {
			return w.fatal(plugins.ReasonConfig, "let the reader deliver it as a column",
				"Hive would misread the value %.100q of partition key %q: it has a backslash, a control character, ${ or both kinds of quotes", value, d.Keys[i].Name)
		}
	}
	return nil
}

// conditionOf selects the rows of a partition; "" in a table without keys.
func (d *definition) conditionOf(values []string) string {
	parts := make([]string, len(values))
	for i, value := range values {
		if parts[i] = quoteName(d.Keys[i].Name) + " IS NULL"; value != metastore.DefaultPartition {
			parts[i] = quoteName(d.Keys[i].Name) + " = " + typedValue(d.Keys[i], value)
		}
	}
	return strings.Join(parts, " AND ")
}

func typedValue(key metastore.Column, value string) string {
	if strings.EqualFold(key.Type, "boolean") { // Hive 3 casts every text to true
		return strconv.FormatBool(strings.EqualFold(value, "true"))
	}
	return "CAST(" + quoteText(value) + " AS " + key.Type + ")"
}
