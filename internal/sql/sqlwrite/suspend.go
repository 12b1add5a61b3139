package sqlwrite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// No order of tables and rows satisfies a foreign key that closes a cycle, such as one from a table to itself. A run
// takes three steps for such a key:
//
//	suspend   before the table's first row. The key is first noted in SuspendedTable
//	restore   after its last row, or after a failure. The key checks new rows again
//	validate  when all tables have their rows. Only this removes the note
//
// The notes are in the target, so any later run of the table does the steps that a killed one has left.

// Suspender has the SQL with which the owner of a table suspends its foreign keys. A system either drops a key and
// adds it again, or turns the checks of the loading sessions off.
type Suspender struct {
	// Keys returns the foreign keys of a table, unless the job has turned their checks off. If it is nil, only a sync suspends keys.
	Keys func(ctx context.Context, c Conn, t sqlconn.Table) ([]SuspendedKey, error)
	// Drop removes a key. Add adds it if it is missing, without looking at the rows. Both run in a transaction.
	Drop, Add func(ctx context.Context, c Conn, t sqlconn.Table, k SuspendedKey) error
	// Blocking, if not nil, returns the active keys from and to a table that cannot be turned off for one transaction.
	// Drop then runs before that transaction. The Definition of a key that all rows satisfy is "VALIDATED".
	Blocking func(ctx context.Context, c Conn, t sqlconn.Table) ([]SuspendedKey, error)
	// Uncheck turns all foreign keys off in a session, and reports whether they were on.
	Uncheck func(ctx context.Context, c Conn) (wereOn bool, _ error)
	// Followed returns a row for each column of a table whose change a foreign key passes on, which Uncheck would prevent.
	Followed func(ctx context.Context, c Conn, t sqlconn.Table) ([][]*string, error)
	// Validate returns an error if a row violates one of the keys, or another that Uncheck turns off. It leaves out
	// the other tables for which skips is true.
	Validate func(ctx context.Context, c Conn, t sqlconn.Table, keys []SuspendedKey, skips func(child sqlconn.Table) bool) error
}

// SuspendedKey is a foreign key that a run may suspend. One without a name stands for all that Uncheck turns off.
type SuspendedKey struct {
	Name string `json:"name,omitempty"`
	// Schema and Table have the key, if it is one of Suspender.Blocking.
	Schema string `json:"schema,omitempty"`
	Table  string `json:"table,omitempty"`
	// Parent is the table to which it refers, as Parents.Names has it.
	Parent string `json:"parent,omitempty"`
	// Definition and Comment are for Suspender.Add.
	Definition string `json:"definition,omitempty"`
	Comment    string `json:"comment,omitempty"`
	// ClosesCycle says that it does so in any order of the tables.
	ClosesCycle bool `json:"-"`
	// Obstacle says why it cannot be suspended; empty if it can.
	Obstacle string `json:"-"`
	// IsNotValid says that the server has not checked it against the old rows.
	IsNotValid bool `json:"-"`
}

// SkipNone lets Suspender.Validate look at all tables.
func SkipNone(sqlconn.Table) bool { return false }

// ScanSuspendedKeys reads rows that have a key's Name, Parent, ClosesCycle, and perhaps its Definition, Comment,
// Obstacle and IsNotValid.
func ScanSuspendedKeys(rows [][]*string, err error) ([]SuspendedKey, error) {
	keys := make([]SuspendedKey, len(rows))
	for i, row := range rows {
		k := &keys[i]
		sqlconn.Scan(row, &k.Name, &k.Parent, &k.ClosesCycle, &k.Definition, &k.Comment, &k.Obstacle, &k.IsNotValid)
	}
	return keys, err
}

// The operations of a commit plan for suspended keys.
const (
	opRestoreKeys  = "restoreKeys"
	opValidateKeys = "validateKeys"
)

// addsToExistingTable reports whether the run is a copy that keeps the rows of a table which existed before.
func (w *Writer) addsToExistingTable() bool {
	if !w.isNativeJob() || !w.MayCreate() || w.Config.Staging() || w.deletesRows() {
		return false
	}
	p, err := w.tablePlan()
	return err == nil && (p == nil || !p.Creates) // Prepare reports the error
}

var _ plugins.KeySuspender = (*Writer)(nil)

// SuspendKeys suspends the foreign keys from the table to itself, and to the tables that are loaded later. These have the
// names of FindParents. Each master calls it before rows are written, and may repeat it.
func (w *Writer) SuspendKeys(ctx context.Context, later []string) error {
	if w.System.Suspender == nil || w.System.Suspender.Keys == nil || !w.Config.SuspendKeys || !w.addsToExistingTable() {
		if len(later) > 0 {
			w.warnOfCycle("weft suspends keys only in MySQL, PostgreSQL and SQLite, with create missing and suspendKeys")
		}
		return nil
	}
	cr, err := w.connectCreator(ctx)
	if err != nil {
		return err
	}
	var obstacle string
	err = cr.repeatAfterConflict(ctx, func() (err error) {
		obstacle, err = w.suspend(ctx, w.session, later)
		return err
	})
	err = w.System.WrapError("suspend the foreign keys of "+w.Target.String(), err)
	if plugins.ReasonOf(err) == plugins.ReasonPermission {
		obstacle, err = err.Error(), nil
	}
	if obstacle != "" {
		w.warnOfCycle(obstacle)
	}
	return err
}

func (w *Writer) warnOfCycle(obstacle string) {
	w.Setup.Log.Warn(fmt.Sprintf("a foreign key of %s closes a cycle and is not suspended, so the server may refuse a row if its parent comes later: %s", w.Target, obstacle),
		"hint", "drop or disable the key for the time of the copy")
}

// suspend suspends all keys that need it, or returns why it suspends none.
func (w *Writer) suspend(ctx context.Context, s Session, later []string) (obstacle string, _ error) {
	notes, err := w.suspensions(ctx)
	if err != nil {
		return "", err
	}
	w.hasSuspended = slices.ContainsFunc(notes, w.isOwn)
	keys, err := w.System.Suspender.Keys(ctx, s, w.Target)
	keys = slices.DeleteFunc(keys, func(k SuspendedKey) bool {
		return !k.ClosesCycle && !slices.Contains(later, w.withDatabase(k.Parent))
	})
	if err != nil || len(keys) == 0 {
		return "", err
	}
	if obstacle, err := w.findObstacle(ctx, s, keys, notes); err != nil || obstacle != "" {
		return obstacle, err
	}
	if err := w.createSuspendedTable(ctx, s); err != nil {
		return "", err
	}
	w.takeOverRun(ctx, s) // the tag tells other runs that this one is alive
	w.hasSuspended = true
	return "", WithTransaction(ctx, s, func() error {
		for _, k := range keys {
			err := w.noteSuspension(ctx, s, k)
			if drop := w.System.Suspender.Drop; err == nil && drop != nil {
				err = drop(ctx, s, w.Target, k)
			}
			if err != nil {
				return err
			}
			w.Setup.Log.Info("suspending a foreign key", "target", w.Target.String(), "key", k.Name)
		}
		return nil
	})
}

// findObstacle says why the keys must stay on; "" if nothing does. A key that old rows violate could never be validated.
func (w *Writer) findObstacle(ctx context.Context, s Session, keys []SuspendedKey, notes []suspension) (string, error) {
	for _, k := range keys {
		isNoted := slices.ContainsFunc(notes, func(n suspension) bool { return n.key.Name == k.Name })
		switch {
		case k.Obstacle != "":
			return k.Name + " " + k.Obstacle, nil
		case k.IsNotValid && !isNoted:
			return k.Name + " is NOT VALID", nil
		}
	}
	if w.System.Suspender.Uncheck == nil {
		return "", nil
	}
	if obstacle, err := w.findCascade(ctx, s); err != nil || obstacle != "" || len(notes) > 0 {
		return obstacle, err
	}
	// A child that was loaded first still waits for the rows of this table.
	err := w.System.Suspender.Validate(ctx, s, w.Target, keys, func(child sqlconn.Table) bool { return w.hasSuspensions(ctx, s, child) })
	if err == nil || w.System.IsLockConflict(err) {
		return "", err
	}
	if err = w.System.WrapError("validate the rows from before the run", err); plugins.ClassOf(err) == plugins.Transient {
		return "", err
	}
	return err.Error(), nil
}

// findCascade describes a column that an upsert may change, and whose change other rows must follow; "" if there is none.
func (w *Writer) findCascade(ctx context.Context, s Session) (string, error) {
	if w.Config.Writes() == Insert {
		return "", nil
	}
	followed, err := sqlconn.FirstColumn(w.System.Suspender.Followed(ctx, s, w.Target))
	if err != nil || len(followed) == 0 {
		return "", err
	}
	t, err := s.DescribeTable(ctx, w.Target)
	if err != nil {
		return "", err
	}
	unchanged := w.Config.updateKey
	if len(unchanged) == 0 && len(t.Keys) > 0 {
		unchanged = t.Keys[0]
	}
	for _, column := range followed {
		if !slices.ContainsFunc(unchanged, func(name string) bool { return strings.EqualFold(name, column) }) {
			return fmt.Sprintf("the run may change column %s, and ON UPDATE must pass that on to other rows", column), nil
		}
	}
	return "", nil
}

// uncheckSession turns off the checks in the session of an attempt, if its run has suspended a key.
func (w *Writer) uncheckSession(ctx context.Context) error {
	if w.isUnchecked || w.System.Suspender == nil || w.System.Suspender.Uncheck == nil || !w.addsToExistingTable() {
		return nil
	}
	notes, err := w.suspensions(ctx)
	if err != nil || !slices.ContainsFunc(notes, w.isOwn) {
		return err
	}
	w.isSessionAltered = true
	w.isUnchecked, err = w.System.Suspender.Uncheck(ctx, w.session)
	return w.System.WrapError("suspend the foreign keys of "+w.Target.String(), err)
}

// keyOps returns the operations that end a suspension. A run with many tables calls ValidateKeys at its own end.
func (w *Writer) keyOps(ctx context.Context) (restore, validate []plugins.Op, _ error) {
	notes, err := w.suspensions(ctx)
	if err != nil || len(notes) == 0 {
		return nil, nil, err
	}
	if w.System.Suspender.Add != nil {
		restore = []plugins.Op{{Do: opRestoreKeys, Label: "restore the foreign keys of " + w.Target.String()}}
	}
	if w.Setup.Table == "" {
		validate = []plugins.Op{{Do: opValidateKeys, Label: "validate the foreign keys of " + w.Target.String(), IsLong: true}}
	}
	return restore, validate, nil
}

// RestoreSettings is plugins.TargetInfo.RestoreSettings.
// It makes no new connection for a run that has suspended nothing.
func (w *Writer) RestoreSettings(ctx context.Context) error {
	if w.hasSuspendedTriggers {
		if err := w.resumeAfterCopy(ctx); err != nil {
			return err
		}
	}
	if !w.hasSuspended && (w.session == nil || w.session.Broken()) {
		return nil
	}
	notes, err := w.suspensions(ctx)
	if len(notes) == 0 && !w.hasSuspended {
		return nil // the run reports a fault of the server by itself
	}
	w.Setup.Log.Warn("the foreign keys of "+w.Target.String()+" were suspended, and are not validated yet", "hint", "weft resume or the next run into the table validates them")
	if err != nil {
		return err
	}
	return w.restoreKeys(ctx)
}

// restoreKeys adds the keys that this run has dropped, or one that has ended.
func (w *Writer) restoreKeys(ctx context.Context) error {
	if w.System.Suspender == nil || w.System.Suspender.Add == nil {
		return nil
	}
	notes, err := w.suspensions(ctx)
	if err != nil {
		return err
	}
	isInUse := func(n suspension) bool {
		return !w.isOwn(n) && w.System.IsTagged(ctx, w.session, w.tagOfRun(n.run, runSplit))
	}
	if slices.ContainsFunc(notes, isInUse) {
		return nil
	}
	return w.addDropped(ctx, notes)
}

// addDropped adds each key that the server accepts, and names the others.
func (w *Writer) addDropped(ctx context.Context, notes []suspension) error {
	add := w.System.Suspender.Add
	if add == nil {
		return nil
	}
	return CheckEachKey(notes, w.isPermanent, func(n suspension) error {
		owner := n.key.Owner(w.Target)
		err := w.creatorOn(w.session).repeatAfterConflict(ctx, func() error {
			return WithTransaction(ctx, w.session, func() error { return add(ctx, w.session, owner, n.key) })
		})
		op := fmt.Sprintf("restore the foreign key %s of %s, which run %s has suspended (%s)", n.key.Name, owner, n.run, n.key.Definition)
		return withHint(w.System.WrapError(op, err), "add the key by hand; or give it up, by deleting its rows in "+w.suspendedTable().String())
	})
}

// ValidateKeys checks the rows of the table against the keys that any run has suspended. It may be repeated.
func (w *Writer) ValidateKeys(ctx context.Context) (err error) {
	notes, err := w.suspensions(ctx)
	if err != nil || len(notes) == 0 {
		return err
	}
	if err := w.addDropped(ctx, notes); err != nil {
		return err
	}
	var keys []SuspendedKey
	for _, n := range notes {
		if !slices.Contains(keys, n.key) {
			keys = append(keys, n.key)
		}
	}
	err = DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error {
		if err := w.System.Suspender.Validate(ctx, w.session, w.Target, keys, SkipNone); err != nil {
			return err
		}
		return w.forgetSuspensions(ctx, notes)
	})
	return withHint(w.System.WrapError("validate the foreign keys of "+w.Target.String(), err),
		"all rows are in the table. If some refer to missing rows, correct them or add those, then weft resume "+w.Setup.Run)
}

// withHint replaces the hint of an error that a retry does not end.
func withHint(err error, hint string) error {
	if classed, ok := errors.AsType[*plugins.Error](err); ok && classed.Class != plugins.Transient {
		classed.Hint = hint
	}
	return err
}
