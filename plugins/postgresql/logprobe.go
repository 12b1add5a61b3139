package postgresql

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// This file has the questions that weft asks beside a read of the log.

var (
	_ changelog.Evicter           = (*changeLog)(nil)
	_ changelog.TransactionWaiter = (*changeLog)(nil)
)

// OffsetOf implements cdc.Log.
func (l *changeLog) OffsetOf(p, end cdc.Position) (cdc.Offset, bool) {
	parsed := parseLogPosition(p)
	return parsed.offset(), parsed.server != "" && parsed.server == parseLogPosition(end).server
}

// catalogQuery returns a digest of the catalog. Each change of a row gives it another xmin; statistics do not.
// Temporary tables come and go all the time, so they do not count.
const catalogQuery = `SELECT concat_ws(' ',
	(SELECT count(*) || '/' || sum(xmin::text::bigint) FROM pg_class WHERE relpersistence <> 't'),
	(SELECT sum(a.xmin::text::bigint) FROM pg_attribute a JOIN pg_class c ON c.oid = attrelid WHERE attrelid >= 16384 AND attnum > 0 AND relpersistence <> 't'),
	(SELECT sum(k.xmin::text::bigint) FROM pg_constraint k JOIN pg_class c ON c.oid = conrelid WHERE relpersistence <> 't'),
	(SELECT sum(xmin::text::bigint) FROM pg_enum), (SELECT sum(xmin::text::bigint) FROM pg_inherits),
	(SELECT sum(xmin::text::bigint) FROM pg_publication), (SELECT sum(xmin::text::bigint) FROM pg_publication_rel), %s, ` + objectsDigest + `)`

// catalogShare is the inverse of the share of time that Probe spends on the catalog.
const catalogShare = 200

// probed is what Probe knows of the catalog.
type probed struct {
	cdc.Probe
	// next is when it may look again.
	next time.Time
}

// Probe implements cdc.Log. The catalog cannot change while the log stands still. While weft diff asks for a position,
// the result has no End. A follower then calls End, whose message gives its idle stream a new position.
func (l *changeLog) Probe(ctx context.Context) (cdc.Probe, error) {
	var lsn int64
	var isAsked bool
	if err := l.scan(ctx, "SELECT pg_current_wal_flush_lsn() - '0/0', "+isAskedForPosition, &lsn, &isAsked); err != nil {
		return cdc.Probe{}, err
	}
	end := offsetBefore(uint64(lsn))
	if began := time.Now(); end != l.probed.End && began.After(l.probed.next) {
		schemas := pick.If(l.version >= schemaPublicationVersion, "(SELECT sum(xmin::text::bigint) FROM pg_publication_namespace)", "NULL")
		if err := l.scan(ctx, fmt.Sprintf(catalogQuery, schemas), &l.probed.Catalogue); err != nil {
			return cdc.Probe{}, err
		}
		l.probed.End = end
		l.probed.next = began.Add(min(catalogShare*time.Since(began), maxCatalogPause))
	}
	return cdc.Probe{End: pick.If(isAsked, 0, end), Catalogue: l.probed.Catalogue}, nil
}

const maxCatalogPause = 10 * time.Second

// EvictStream implements changelog.Evicter. The server would wait a minute for a frozen follower.
func (l *changeLog) EvictStream(ctx context.Context) error {
	return l.scan(ctx, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'weft' AND usename = current_user "+
		"AND backend_type = 'walsender' AND pid = (SELECT active_pid"+l.ownSlot()+")")
}

// AwaitTransactions implements changelog.TransactionWaiter.
func (l *changeLog) AwaitTransactions(ctx context.Context, ids []string) error {
	open, err := l.openTransactions(ctx, "true")
	if err != nil {
		return err
	}
	return l.awaitEnd(ctx, slices.DeleteFunc(open, func(id string) bool { return !slices.Contains(ids, id) }))
}
