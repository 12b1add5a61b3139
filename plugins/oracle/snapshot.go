package oracle

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

var (
	_ plugins.Snapshotter         = (*reader)(nil)
	_ sqlread.SplitSnapshotHolder = (*reader)(nil)
	_ sqlread.SnapshotExpirer     = (*reader)(nil)
)

// asOf returns what stands behind FROM to read a split at an SCN.
func (r *reader) asOf(s sqlread.Split, scn string) string {
	if len(r.Job.Endpoints[s.Endpoint].Queries) > 0 {
		return sqltext.Parenthesize(r.Job.RawQuery(s)) + " AS OF SCN " + scn + " weft_query"
	}
	return r.Job.FromItem(s) + " AS OF SCN " + scn
}

// Acquire implements plugins.Snapshotter. A snapshot is an SCN; nothing is held.
func (r *reader) Acquire(ctx context.Context) (plugins.Snapshot, error) {
	scn, err := r.currentSCN(ctx)
	if err == nil {
		err = r.tryFlashback(ctx, scn)
	}
	if err != nil {
		r.Disconnect()
		return plugins.Snapshot{}, wrapError("take a snapshot", err)
	}
	return plugins.Snapshot{Token: scn + " " + rand.Text(), Point: "SCN " + scn, Late: true}, nil
}

// ExportForSplits implements sqlread.SplitSnapshotHolder with the present SCN, if the account may read as of it.
func (r *reader) ExportForSplits(ctx context.Context, _ int) (string, error) {
	defer r.Disconnect() // an SCN needs no session
	scn, err := r.currentSCN(ctx)
	if err == nil {
		err = r.tryFlashback(ctx, scn)
	}
	if err != nil {
		return "", err
	}
	return scn, nil
}

// SnapshotsExpire implements sqlread.SnapshotExpirer. Oracle reuses its undo after UNDO_RETENTION.
func (r *reader) SnapshotsExpire() {}

// splitSCN returns the SCN as of which the splits are read; "" for none.
func (r *reader) splitSCN() string { return cmp.Or(r.scn, r.SplitSnapshot()) }

func (r *reader) currentSCN(ctx context.Context) (string, error) {
	if len(r.Job.Endpoints) > 1 {
		return "", misconfigured("use consistency: split", "the job reads from %d servers, which have no moment in common", len(r.Job.Endpoints))
	}
	row, err := r.QueryRow(ctx, 0, "SELECT DBMS_FLASHBACK.GET_SYSTEM_CHANGE_NUMBER FROM DUAL")
	if hasCode(err, oraIdentifier, oraPrivileges) {
		row, err = r.QueryRow(ctx, 0, "SELECT current_scn FROM v$database")
	}
	if hasCode(err, oraNoTable, oraPrivileges) {
		err = missingPrivilegeError("EXECUTE ON DBMS_FLASHBACK or SELECT ON V_$DATABASE", fmt.Errorf("ask for the SCN: %w", err))
	}
	if err != nil {
		return "", err
	}
	return sqlconn.Text(row[0]), nil
}

// tryFlashback opens each table at the SCN.
func (r *reader) tryFlashback(ctx context.Context, scn string) error {
	err := r.Job.Resolve(ctx, r)
	for i := 0; err == nil && i < r.Job.Endpoints[0].Len(); i++ {
		s := sqlread.Split{Table: i}
		err = r.CheckQuery(ctx, 0, "SELECT 1 FROM "+r.asOf(s, scn))
		switch {
		case hasCode(err, oraRedefined): // for a few seconds after DDL
			return &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonTimeout, Err: err}
		case err != nil && classify(err).Reason == plugins.ReasonPermission:
			return missingPrivilegeError("FLASHBACK on "+r.Job.Subject(s), err)
		}
	}
	return err
}

func missingPrivilegeError(privilege string, err error) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPermission, Hint: "grant " + privilege + ", or use consistency: split", Err: err}
}

// Attach implements plugins.Snapshotter.
func (r *reader) Attach(_ context.Context, s plugins.Snapshot) error {
	var scn uint64
	if _, err := fmt.Sscan(s.Token, &scn); err != nil {
		return &plugins.Error{Class: plugins.Lost, Reason: plugins.ReasonSnapshotLost, Op: "join snapshot " + s.Token, Err: err}
	}
	r.scn = strconv.FormatUint(scn, 10)
	return nil
}

// Release implements plugins.Snapshotter.
func (r *reader) Release(context.Context) error { return nil }

// WrapError implements sqlread.Querier. A snapshot is lost when Oracle has reused its undo.
func (r *reader) WrapError(op string, err error) error {
	if r.splitSCN() != "" && hasCode(err, oraTooOld, oraRedefined, oraNoSnapshot, oraBadSCN) {
		return &plugins.Error{Class: plugins.Lost, Reason: plugins.ReasonSnapshotLost, Op: op, Err: err,
			Hint: "UNDO_RETENTION must be longer than the run, and the table must not be altered"}
	}
	return wrapError(op, err)
}

// Check implements plugins.Checker. It also checks the privileges for a snapshot.
func (r *reader) Check(ctx context.Context) []plugins.Finding {
	found := r.Reader.Check(ctx)
	if r.Setup.Consistency != plugins.ConsistencySnapshot || slices.ContainsFunc(found, func(f plugins.Finding) bool { return f.Severity == plugins.Fail }) {
		return found
	}
	if _, err := r.Acquire(ctx); err != nil && plugins.ClassOf(err) != plugins.Transient {
		found = append(found, plugins.FindingOf("", err))
	}
	return found
}
