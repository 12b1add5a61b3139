package postgresql

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// changeLog reads a replication slot with pgoutput. A stream uses the replication protocol if it can. Other reads use SQL
// functions on the reader's own connection, which also work through a pooler.
type changeLog struct {
	cdc.Defaults
	reader            *Reader
	slot, publication string
	version           int
	tables            map[cdc.Table]*loggedTable // set by Inspect
	probed            probed

	hasWarnedOfStandbys bool
}

var _ interface {
	cdc.Source
	changelog.RowFinder
	changelog.Sharded
} = (*Reader)(nil)

// The first versions that can advance a slot, pass messages to pgoutput, publish schemas and
// generated columns, and copy a slot to a standby.
const (
	logVersion                  = 110_000
	messagesVersion             = 140_000
	schemaPublicationVersion    = 150_000
	generatedPublicationVersion = 180_000
	failoverVersion             = 170_000
)

// LoggedTable implements cdc.Source.
func (r *Reader) LoggedTable() (_ cdc.Table, why string) {
	return sqlread.OnlyShard(r.LoggedShards())
}

// LoggedShards implements changelog.Sharded.
func (r *Reader) LoggedShards() (_ []cdc.Table, why string) {
	if r.config.Only {
		return nil, "the reader has the setting only"
	}
	shards, why := r.Reader.LoggedShards()
	for i := range shards {
		shards[i].Server += " " + r.config.Slot + " " + r.config.Publication
	}
	return shards, why
}

// OpenLog implements cdc.Source.
func (r *Reader) OpenLog(ctx context.Context, consumer string) (cdc.Log, error) {
	s, err := r.connect(ctx, 0)
	if err != nil {
		return nil, err
	}
	if err := s.flavor.CheckLog(); err != nil {
		return nil, err
	}
	l := &changeLog{reader: r, publication: r.config.Publication}
	var database string
	if err := l.scan(ctx, "SELECT current_setting('server_version_num'), current_database()", &l.version, &database); err != nil {
		return nil, err
	}
	l.slot = cmp.Or(r.config.Slot, slotName(r.Setup.Job, database+" "+consumer))
	return l, nil
}

const slotLetters = "abcdefghijklmnopqrstuvwxyz0123456789_"

// slotName begins with the name of the job, so that an administrator can tell whose slot it is.
func slotName(job, consumer string) string {
	words := strings.FieldsFunc(strings.ToLower(job), func(r rune) bool { return !strings.ContainsRune(slotLetters, r) })
	return fmt.Sprintf("weft_%.45s_%.4x", strings.Join(words, "_"), sha256.Sum256([]byte(consumer)))
}

func (l *changeLog) wrapError(err error) error {
	if sqlState(err) == objectInUse { // the server ends the call of a killed run only when it answers
		err = &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonTimeout, Err: err, Hint: "another run or program reads this slot"}
	}
	return l.reader.WrapError("read the log", err)
}

func (l *changeLog) query(ctx context.Context, statement string) ([][]*string, error) {
	s, err := l.reader.connect(ctx, 0)
	if err != nil {
		return nil, err
	}
	rows, err := s.query(ctx, statement)
	return rows, l.wrapError(err)
}

// scan reads the first row of a query, if it has one.
func (l *changeLog) scan(ctx context.Context, query string, into ...any) error {
	row, err := sqlconn.FirstRow(l.query(ctx, query))
	if row != nil {
		sqlconn.Scan(row, into...)
	}
	return err
}

// ownSlot ends a query of the slot, which is s.
func (l *changeLog) ownSlot() string {
	return " FROM pg_replication_slots s WHERE slot_name = " + sqltext.QuoteText(l.slot)
}

// markerPrefix is that of the message with which End marks the log.
const markerPrefix = "weft"

// serverAtLSN is the SYSTEM/TIMELINE/DATABASE of a position. Its query selects from pg_control_system() and from a value lsn.
const serverAtLSN = "format('%s/%s/%s', system_identifier, left(pg_walfile_name(lsn), 8), (SELECT oid FROM pg_database WHERE datname = current_database()))"

// End implements cdc.Log. It logs a message, whose commit flushes all earlier ones, and returns its position. The current
// position of the log would not do: it misses asynchronous commits. The text is "LSN SYSTEM/TIMELINE/DATABASE XID TIME".
func (l *changeLog) End(ctx context.Context) (cdc.Position, error) {
	if err := l.createSlot(ctx); err != nil {
		return "", err
	}
	var position string
	err := l.scan(ctx, "SET TRANSACTION READ WRITE; SELECT set_config('synchronous_commit', 'local', true); "+
		"SELECT format('%s %s %s %s', lsn, "+serverAtLSN+", "+
		"txid_current() % 4294967296, floor(extract(epoch FROM now()))::bigint) "+
		"FROM pg_control_system(), pg_logical_emit_message(true, '"+markerPrefix+"', ''::text) AS lsn", &position)
	return cdc.Position(position), err
}

// isSlotLost is a condition on the slot s. Old servers lack some of its columns.
const isSlotLost = "restart_lsn IS NULL OR to_jsonb(s)->>'wal_status' = 'lost' OR to_jsonb(s)->>'invalidation_reason' IS NOT NULL"

// createSlot creates the slot, unless it can be read. The server first waits for the transactions that have written.
func (l *changeLog) createSlot(ctx context.Context) error {
	var exists, isLost, lacksFailover bool
	err := l.scan(ctx, "SELECT true, "+isSlotLost+", to_jsonb(s)->>'failover' = 'false'"+l.ownSlot(), &exists, &isLost, &lacksFailover)
	if err == nil && isLost {
		err = l.scan(ctx, "SELECT pg_drop_replication_slot(slot_name)"+l.ownSlot())
	}
	if err != nil {
		return err
	}
	if exists && !isLost {
		if lacksFailover && l.reader.config.Slot == "" {
			l.allowFailover(ctx)
		}
		return nil
	}
	if err := l.awaitTransactions(ctx, "true"); err != nil { // this wait says what it waits for
		return err
	}
	failover := pick.If(l.version >= failoverVersion, ", failover => true", "")
	return l.scan(ctx, "SELECT pg_create_logical_replication_slot("+sqltext.QuoteText(l.slot)+", 'pgoutput'"+failover+")")
}

// allowFailover lets standbys copy a slot that was created without that. Only a replication connection can do so, which
// a pooler may refuse. The run needs none, so it goes on.
func (l *changeLog) allowFailover(ctx context.Context) {
	if err := l.alterSlot(ctx, "FAILOVER true"); err != nil {
		l.reader.Setup.Log.Warn("slot "+l.slot+" will not survive a failover: "+err.Error(), "subject", "reader",
			"hint", "connect to the server itself for one run, without a pooler")
	}
}

// connectForReplication opens a connection to the reader's server, on which values have the same texts.
func (l *changeLog) connectForReplication(ctx context.Context) (*session, error) {
	s, err := l.reader.connect(ctx, 0)
	if err != nil {
		return nil, err
	}
	config, err := configOf(s.Login)
	if err != nil {
		return nil, err
	}
	config.RuntimeParams["replication"] = "database"
	return open(ctx, config, s.Login, l.reader.sessionSetup(l.reader.Job.Endpoints[0].Targets[0]))
}

func (l *changeLog) alterSlot(ctx context.Context, option string) error {
	replication, err := l.connectForReplication(ctx)
	if err != nil {
		return err
	}
	defer replication.close()
	_, err = replication.query(ctx, "ALTER_REPLICATION_SLOT "+quote(l.slot)+" ("+option+")")
	return err
}

// logPosition is a parsed cdc.Position.
type logPosition struct {
	lsn    uint64
	server string
	// marker is the transaction of the message, and marked its time in seconds.
	marker string
	marked int64
	// isAfter says that a stream has made it. The marker is then any transaction, lsn is that of its commit, and the position follows it.
	isAfter bool
}

const afterSuffix = " after"

func (p logPosition) text() cdc.Position {
	return cdc.Position(fmt.Sprintf("%s %s %s %d%s", lsnText(p.lsn), p.server, p.marker, p.marked, pick.If(p.isAfter, afterSuffix, "")))
}

func lsnText(lsn uint64) string { return fmt.Sprintf("%X/%X", lsn>>32, uint32(lsn)) }

// offsetBefore returns the offset before the transaction that commits at an LSN. The next offset is the one after it.
func offsetBefore(lsn uint64) cdc.Offset { return cdc.Offset(2 * lsn) }

func (p logPosition) offset() cdc.Offset {
	return offsetBefore(p.lsn) + pick.If[cdc.Offset](p.isAfter, 1, 0)
}

// parseLogPosition returns the zero value for the position of another system.
func parseLogPosition(p cdc.Position) (parsed logPosition) {
	var high, low uint32
	if _, err := fmt.Sscanf(string(p), "%X/%X %s %s %d", &high, &low, &parsed.server, &parsed.marker, &parsed.marked); err != nil {
		return logPosition{}
	}
	parsed.lsn = uint64(high)<<32 | uint64(low)
	parsed.isAfter = strings.HasSuffix(string(p), afterSuffix)
	return parsed
}

// isMarker recognizes the transaction of End. A server that was restored from a snapshot of its disk has the same log
// positions and transaction ids again, but later.
func (p logPosition) isMarker(c *cdc.Change) bool {
	return c.Transaction == p.marker && c.Committed.Sub(time.Unix(p.marked, 0)).Abs() < 10*time.Second
}

// database returns the server without its timeline. A standby has that of its primary, also after its promotion.
func (p logPosition) database() string {
	system, rest, _ := strings.Cut(p.server, "/")
	_, database, _ := strings.Cut(rest, "/")
	return system + "/" + database
}

func (p logPosition) literal() string {
	return "'" + lsnText(p.lsn) + "'::pg_lsn"
}

// AwaitVisible implements cdc.Log. A commit that waits for a standby is in the log, but not visible. And a
// transaction that was open while its table was published is in neither.
func (l *changeLog) AwaitVisible(ctx context.Context, _ cdc.Position) error {
	return l.awaitTransactions(ctx, "pid IS NULL OR pid IN (SELECT pid FROM pg_stat_activity WHERE datname = current_database())")
}

// openTransactions returns the ids of the transactions that have written. condition selects them from pg_locks.
func (l *changeLog) openTransactions(ctx context.Context, condition string) ([]string, error) {
	return sqlconn.FirstColumn(l.query(ctx, "SELECT transactionid FROM pg_locks WHERE locktype = 'transactionid' AND mode = 'ExclusiveLock' AND granted AND ("+condition+")"))
}

func (l *changeLog) awaitTransactions(ctx context.Context, condition string) error {
	ids, err := l.openTransactions(ctx, condition)
	if err != nil {
		return err
	}
	return l.awaitEnd(ctx, ids)
}

func (l *changeLog) awaitEnd(ctx context.Context, ids []string) error {
	list := func() ([]string, error) { return l.openTransactions(ctx, "true") }
	return changelog.AwaitEnd(ctx, l.reader.Setup.Log, ids, list, "find them by backend_xid in pg_stat_activity, or in pg_prepared_xacts")
}

// decodeTimeout is long, because the server decodes a whole log range before it answers.
const decodeTimeout = 24 * time.Hour

// Confirm implements cdc.Log.
func (l *changeLog) Confirm(ctx context.Context, p cdc.Position) error {
	if err := l.warnOfAbsentStandbys(ctx); err != nil {
		return err
	}
	s, err := l.reader.connect(ctx, 0)
	if err != nil {
		return err
	}
	defer func(usual time.Duration) { s.QueryTimeout = usual }(s.QueryTimeout)
	s.QueryTimeout = decodeTimeout
	lsn := parseLogPosition(p).literal()
	return l.scan(ctx, "SELECT pg_replication_slot_advance(slot_name, "+lsn+")"+l.ownSlot()+" AND restart_lsn IS NOT NULL AND confirmed_flush_lsn < "+lsn)
}

// Retention implements cdc.Log.
func (l *changeLog) Retention(ctx context.Context) (cdc.Retention, error) {
	r := cdc.Retention{Slot: l.slot}
	var isLimited bool
	var left int64
	err := l.scan(ctx, "SELECT pg_current_wal_lsn() - restart_lsn, to_jsonb(s)->>'safe_wal_size' IS NOT NULL, to_jsonb(s)->>'safe_wal_size'"+l.ownSlot(),
		&r.RetainedBytes, &isLimited, &left)
	if isLimited {
		r.LeftBytes = new(max(left, 0))
	}
	return r, err
}
