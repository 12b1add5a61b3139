package clickhouse

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The declarations of an owner can keep a new version of a row from hiding an old one:
//
//   - The old one has another value of ORDER BY, or is in another partition.
//   - It has a larger value in the owner's column of versions.
//   - The TTL deletes it later than the new one.
//   - The row is deleted, and the engine has no flag for that.
//
// The commit removes such old versions by a mutation. That names them by digests, because it may outlast the staging tables.

// removedAtOnce limits the digests of one mutation.
const removedAtOnce = 50_000

// planRemoval decides whether the runs that add versions must look for such old ones.
func (m *migrator) planRemoval() error {
	d := &m.design
	if d.Key == nil || !m.config.readsChanges() {
		return nil
	}
	if slices.ContainsFunc(parseDefinition(m.table.definition).ttlRules(), func(r ttlRule) bool { return r.groups }) {
		return fault.Fatal(plugins.ReasonSchema, remedy.Hint("remove that rule, or leave %s out", remedy.By),
			"the TTL of %s has GROUP BY, which would sum up the old versions of a row with the new one", m.subject())
	}
	d.RemovesOld = d.Replacing != nil || len(m.driver.Want.Key) > len(d.Key) || m.table.mayExpireEarlier()
	return nil
}

// completeRows names the staging table that has all stored values of the changed rows.
func (w *writer) completeRows() string {
	if w.design.Carry != nil {
		return w.ownTable("joined")
	}
	return w.ownTable("all")
}

// removeOldVersions follows the inserts, and may be repeated.
func (w *writer) removeOldVersions(ctx context.Context) error {
	var previous []string
	for tries := 0; tries < guardedTries; tries++ {
		t, listed, err := w.confirmTable(ctx)
		if err != nil {
			return err
		}
		digest, query := w.oldVersions(t)
		found, err := w.askList(ctx, "SELECT DISTINCT * FROM (%s) ORDER BY 1 LIMIT %d SETTINGS final = 0", query, removedAtOnce)
		switch {
		case err != nil, found == nil && previous == nil:
			return err
		case found == nil:
			return w.insertAgain(ctx)
		case !slices.Equal(found, previous):
			tries, previous = 0, found
		}
		// The late mutation of an overtaken run must do nothing. The server would repeat a failed one for ever.
		isOwner := fmt.Sprintf("(SELECT max(planned) FROM %s.%s) = %d", identifier(w.Database), w.recordRows(listed.id), listed.version)
		err = w.exec(ctx, "ALTER TABLE %s DELETE WHERE %s IN (%s) AND %s SETTINGS mutations_sync = 1", identifier(w.Table), digest, join(found, literal), isOwner)
		if err != nil {
			return err
		}
	}
	return fault.Fatal(plugins.ReasonMismatch, remedy.Hint("sync once without %s", remedy.By), "old versions of rows stay in %s after a mutation has deleted them", w.subject())
}

// insertAgain follows a removal. A merge may have preferred a larger version of the owner to the new row. A sync by a column
// has also skipped a row that was equal to the removed one.
func (w *writer) insertAgain(ctx context.Context) error {
	if len(w.filledNames()) > 0 && w.sync.Reads != plugins.ReadsRecentRows {
		return nil
	}
	return w.insertVersions(ctx, "", w.changedRows)
}

// oldVersions returns a query of the digests that must go, and the expression for the digest of a row.
func (w *writer) oldVersions(t *table) (digest, query string) {
	digestOf := func(values ...string) string {
		return "hex(sipHash128(formatRow('RowBinary', " + strings.Join(values, ", ") + ")))"
	}
	version := "0"
	if names := t.engineColumns(); len(w.filledNames()) == 0 && len(names) > 0 {
		version = identifier(names[0])
	}
	key, place := w.columnNames(w.design.Key), strings.Join(slices.Concat(expressionsOf(t.sortingKey), expressionsOf(t.partitionKey)), ", ")
	digest = digestOf(place, version, t.expiries())
	facts := fmt.Sprintf("SELECT %s AS weft_digest, %s AS weft_key, %s AS weft_place, %s AS weft_rank, %s AS weft_expiries FROM ",
		digest, digestOf(key), digestOf(place), version, t.expiries())
	deleted := fmt.Sprintf("FROM %s WHERE %s", identifier(w.Table), w.isDeleted())
	if w.flagsDeleted() { // the flagged row hides those that are like it
		deleted += fmt.Sprintf(" AND (%s) IN (SELECT %[1]s %s GROUP BY %[1]s HAVING uniqExact(%[3]s) > 1)", key, deleted, digest)
	}
	const outlasts = "arrayExists((a, b) -> a > b OR a <= 0, weft_old.weft_expiries, weft_new.weft_expiries)" // the time 0 never expires
	return digest, fmt.Sprintf("SELECT weft_old.weft_digest FROM (%s%s WHERE %s) AS weft_old INNER JOIN (%[1]s%[4]s) AS weft_new ON weft_old.weft_key = weft_new.weft_key "+
		"WHERE (weft_old.weft_place != weft_new.weft_place OR weft_old.weft_rank > weft_new.weft_rank OR %s) "+
		"AND weft_old.weft_digest NOT IN (SELECT %s FROM %[4]s) UNION ALL SELECT %[6]s %s",
		facts, identifier(w.Table), w.hasKeyIn(w.ownTable("all")), w.completeRows(), outlasts, digest, deleted)
}
