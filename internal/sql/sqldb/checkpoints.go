package sqldb

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// runSplit is the split number of the row that stands for the run itself.
const runSplit = -1

// Checkpoints gives one run access to the checkpoint table. All fields are required.
type Checkpoints struct {
	Dialect Dialect
	// Table is the table's name, quoted, with its schema if that is needed.
	Table string
	// Run is the run id, as storedRun returns it.
	Run string
}

// storedRun fits a run id into the 64 bytes of the column run. Only the id of a table's run can be longer. Its last
// 11 bytes have a hash of the whole id.
func storedRun(id string) string {
	const most, hash = 64, 11
	if len(id) <= most {
		return id
	}
	return id[:most-hash] + id[len(id)-hash:]
}

// expand puts quoted columns ({name}), the table ({}) and placeholders (?)
// into a statement.
func (c Checkpoints) expand(text string) string {
	var b strings.Builder
	for n := 0; text != ""; {
		i := strings.IndexAny(text, "{?")
		if i < 0 {
			b.WriteString(text)
			break
		}
		b.WriteString(text[:i])
		if text[i] == '?' {
			n++
			b.WriteString(c.Dialect.Placeholder(n))
			text = text[i+1:]
			continue
		}
		name, rest, _ := strings.Cut(text[i+1:], "}")
		if name == "" {
			b.WriteString(c.Table)
		} else {
			b.WriteString(c.Dialect.Quote(name))
		}
		text = rest
	}
	return b.String()
}

// CheckpointRow is one row of the table.
type CheckpointRow struct {
	Generation int64
	attempt    int
	sequence   int
	manifest   string
}

// ownedBy reports whether the row belongs to the attempt.
func (r *CheckpointRow) ownedBy(a plugins.Attempt) bool {
	return r.Generation == a.Generation && r.attempt == a.Number
}

// replacedBy reports whether the row belongs to an attempt that a replaces.
func (r *CheckpointRow) replacedBy(a plugins.Attempt) bool {
	return r.Generation < a.Generation || r.Generation == a.Generation && r.attempt <= a.Number
}

// read returns the row of a split, or nil. With lock it waits for the row and locks it for this
// transaction.
func (c Checkpoints) read(ctx context.Context, conn Conn, split int, lock bool) (*CheckpointRow, error) {
	query := "SELECT {generation}, {attempt}, {sequence}, {manifest} FROM {} WHERE {run} = ? AND {split} = ?"
	if lock {
		query = strings.Replace(query, " WHERE", c.Dialect.LockHint+" WHERE", 1) + c.Dialect.LockClause
	} else {
		query = strings.Replace(query, " WHERE", c.Dialect.NoLockHint+" WHERE", 1)
	}
	rows, err := conn.Query(ctx, c.expand(query), c.Run, split)
	if err != nil {
		return nil, fmt.Errorf("read checkpoint of split %d: %w", split, err)
	}
	if len(rows) == 0 {
		return nil, nil
	}
	r, err := parseRow(rows[0])
	if err != nil {
		return nil, fmt.Errorf("read checkpoint of split %d in %s: %w", split, c.Table, err)
	}
	return r, nil
}

func parseRow(cells []*string) (*CheckpointRow, error) {
	if len(cells) != 4 {
		return nil, damagedRowError("%d columns where 4 were asked for", len(cells))
	}
	text := make([]string, len(cells))
	for i, cell := range cells {
		if cell == nil {
			return nil, damagedRowError("a NULL in it")
		}
		text[i] = *cell
	}
	r := &CheckpointRow{manifest: text[3]}
	var err1, err2, err3 error
	r.Generation, err1 = strconv.ParseInt(text[0], 10, 64)
	r.attempt, err2 = strconv.Atoi(text[1])
	r.sequence, err3 = strconv.Atoi(text[2])
	if err1 != nil || err2 != nil || err3 != nil {
		return nil, damagedRowError("%q, %q, %q are no numbers", text[0], text[1], text[2])
	}
	return r, nil
}

// damagedRowError returns the error for an invalid checkpoint. A run must not silently restart from zero.
func damagedRowError(format string, args ...any) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Err: fmt.Errorf("damaged row: "+format, args...),
		Hint: "look at the table; a run cannot go on without its checkpoints"}
}

// NewestUnit returns the manifest of the newest unit, nil if there is none.
func (r *CheckpointRow) NewestUnit() (*plugins.Manifest, error) {
	if r.sequence < 0 {
		return nil, nil
	}
	m := new(plugins.Manifest)
	if err := json.Unmarshal([]byte(r.manifest), m); err != nil {
		return nil, damagedRowError("its manifest: %v", err)
	}
	if m.Sequence != r.sequence {
		return nil, damagedRowError("its manifest is of unit %d, not %d", m.Sequence, r.sequence)
	}
	return m, nil
}

// Create creates the table if it is missing. It looks first, because the account may lack CREATE
// for a table that already exists.
func (c Checkpoints) Create(ctx context.Context, conn Conn) error {
	if _, err := conn.Query(ctx, c.expand("SELECT 1 FROM {}"+c.Dialect.NoLockHint+" WHERE {run} = ?"), c.Run); err == nil {
		return nil
	}
	if _, err := conn.Exec(ctx, c.Dialect.CreateCheckpoints(c.Table)); err != nil {
		return fmt.Errorf("create table of checkpoints %s: %w", c.Table, err)
	}
	return nil
}

// Begin inserts the run's row, which attempts need. It is idempotent. o is what the run reads and
// writes. planned distinguishes the run from an earlier one with the same id whose state was
// deleted but whose checkpoints remain. If that run may have written rows, the error has
// ReasonChanged.
func (c Checkpoints) Begin(ctx context.Context, conn Conn, planned time.Time, o RunOrigin) error {
	name := planned.UTC().Format(time.RFC3339Nano)
	text, err := RunRecord{Planned: name, Origin: o, Before: notLookedAt}.encode()
	if err != nil {
		return err
	}
	return WithTransaction(ctx, conn, func() error {
		r, err := c.read(ctx, conn, runSplit, true)
		switch {
		case err != nil:
			return err
		case r == nil:
			return c.insert(ctx, conn, runSplit, CheckpointRow{manifest: text})
		case r.RunRecord().Planned == name:
			return nil
		case r.Generation > 0: // it was fenced: attempts may have written
			return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged,
				Err: fmt.Errorf("%s has checkpoints of an earlier run with this id, planned at %s: rows of it may be in the target", c.Table, r.RunRecord().Planned)}).
				WithAdvice(remedy.Hint("%s; look at the target, then submit the job %s, or under this one with %s",
					remedy.NothingChanged, remedy.Resubmit, remedy.GiveUp.To(c.Run)))
		}
		_, err = conn.Exec(ctx, c.expand("UPDATE {} SET {sequence} = 0, {manifest} = ? WHERE {run} = ? AND {split} = ?"), text, c.Run, runSplit)
		return err
	})
}

func (c Checkpoints) insert(ctx context.Context, conn Conn, split int, r CheckpointRow) error {
	if r.manifest == "" && c.Dialect.EmptyIsNull {
		r.manifest = " " // the column takes no NULL
	}
	_, err := conn.Exec(ctx, c.expand("INSERT INTO {} ({run}, {split}, {generation}, {attempt}, {sequence}, {manifest}) VALUES (?, ?, ?, ?, ?, ?)"),
		c.Run, split, r.Generation, r.attempt, r.sequence, r.manifest)
	if err != nil {
		return fmt.Errorf("insert checkpoint of split %d: %w", split, err)
	}
	return nil
}

// RunOnce runs preSql or postSql statement n, from 0, unless it has run. The run's row counts the
// statements in the same transaction. Without that row the run has ended, and nothing is run.
func (c Checkpoints) RunOnce(ctx context.Context, conn Conn, n int, f func() error) error {
	return WithTransaction(ctx, conn, func() error {
		r, err := c.read(ctx, conn, runSplit, true)
		if err != nil || r == nil || r.sequence > n {
			return err
		}
		if err := f(); err != nil {
			return err
		}
		_, err = conn.Exec(ctx, c.expand("UPDATE {} SET {sequence} = ? WHERE {run} = ? AND {split} = ? AND {sequence} <= ?"),
			n+1, c.Run, runSplit, n)
		return err
	})
}

// Delete removes the checkpoints of a committed or aborted run. Its remaining attempts can no
// longer commit.
func (c Checkpoints) Delete(ctx context.Context, conn Conn) error {
	if _, err := conn.Exec(ctx, c.expand("DELETE FROM {} WHERE {run} = ?"), c.Run); err != nil {
		return fmt.Errorf("remove checkpoints of run %s: %w", c.Run, err)
	}
	return nil
}

// Complete returns an error with ReasonGone if the target lacks one of the units, for example
// after a restore from a backup. A run without a row is already committed.
func (c Checkpoints) Complete(ctx context.Context, conn Conn, units []plugins.Manifest) error {
	return c.complete(ctx, conn, units, true)
}

// Audit returns an error with ReasonGone if the target lacks one of the units, or the row of the run. The run must not have
// been committed.
func (c Checkpoints) Audit(ctx context.Context, conn Conn, units []plugins.Manifest) error {
	return c.complete(ctx, conn, units, false)
}

func (c Checkpoints) complete(ctx context.Context, conn Conn, units []plugins.Manifest, committed bool) error {
	rows, err := conn.Query(ctx, c.expand("SELECT {split}, {sequence} FROM {} WHERE {run} = ?"), c.Run)
	if err != nil {
		return fmt.Errorf("read checkpoints: %w", err)
	}
	held := make(map[int]int)
	for _, r := range rows {
		split, err1 := strconv.Atoi(*r[0])
		sequence, err2 := strconv.Atoi(*r[1])
		if err1 != nil || err2 != nil {
			return damagedRowError("%q, %q are no numbers", *r[0], *r[1])
		}
		held[split] = sequence
	}
	if _, ok := held[runSplit]; !ok {
		if committed {
			return nil
		}
		return missingUnitsError("%s has no row of run %s", c.Table, c.Run)
	}
	for _, u := range units {
		if sequence, ok := held[u.Split]; !ok || sequence < u.Sequence {
			return missingUnitsError("%s does not hold unit %d of split %d, which was accepted", c.Table, u.Sequence, u.Split)
		}
	}
	return nil
}

// missingUnitsError returns the error for a target that lacks accepted units.
func missingUnitsError(format string, args ...any) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonGone, Err: fmt.Errorf(format, args...)}).
		WithAdvice(remedy.Hint("the target was restored or its checkpoints were removed while the run was away; %s after checking the target",
			remedy.NewRun))
}

// Checkpoints is the run's checkpoint table, beside the target.
func (db *Database) Checkpoints() Checkpoints {
	return Checkpoints{Dialect: db.System.Dialect, Table: db.Quoted(db.CheckpointTable()), Run: storedRun(db.Setup.Run)}
}

// CheckpointTable names the checkpoint table in the schema of the target.
func (db *Database) CheckpointTable() sqlconn.Table { return db.OwnTable(db.Config.CheckpointTable) }

// RowsWritten sums the written rows of some units.
func RowsWritten(units []plugins.Manifest) (rows int64) {
	for _, u := range units {
		rows += u.Counters.RowsWritten
	}
	return rows
}

// Of returns the checkpoints of another run in the same table.
func (c Checkpoints) Of(run string) Checkpoints {
	c.Run = storedRun(run)
	return c
}

// SealedSplits returns the rows of the splits that have committed a unit. With a limit above 0 it returns only the first splits.
func (c Checkpoints) SealedSplits(ctx context.Context, conn Conn, limit int) ([]*CheckpointRow, error) {
	query := c.expand("SELECT {generation}, {attempt}, {sequence}, {manifest} FROM {}" + c.Dialect.NoLockHint + " WHERE {run} = ? AND {split} >= 0 AND {sequence} >= 0")
	if limit > 0 {
		query = c.Dialect.Limit(query+c.expand(" ORDER BY {split}"), limit)
	}
	rows, err := conn.Query(ctx, query, c.Run)
	if err != nil {
		return nil, fmt.Errorf("read checkpoints: %w", err)
	}
	splits := make([]*CheckpointRow, len(rows))
	for i, cells := range rows {
		if splits[i], err = parseRow(cells); err != nil {
			return nil, err
		}
	}
	return splits, nil
}
