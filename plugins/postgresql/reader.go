package postgresql

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// Reader reads tables and queries of PostgreSQL. It has one connection per server, for both
// catalog queries and rows.
type Reader struct {
	*sqlread.Reader
	config        *Config
	sessions      map[int]*session
	exporter      *session // holds an exported snapshot
	snapshotToken string   // the token of the snapshot that every session joins
	query         sqlread.Select
	wrapWithCasts func(query string) string // wraps query to cast its columns to types with a decoder; nil if not needed
	session       *session                  // of the open split
	endpoint      int                       // the server that it leads to
	decoder       *decoder
	copy          *copyOut
	inSplitTx     bool // a transaction is open for this split
	inPageTx      bool // one is open for this copy
	cannotLock    bool // the server has refused LOCK TABLE
	constants     []sqlread.Constant
	notedView     *changelog.RecordedSnapshot // nil unless a sync by log needs it
}

var (
	_ plugins.Reader          = (*Reader)(nil)
	_ sqlread.Database        = (*Reader)(nil)
	_ sqlread.AutoIncrementer = (*Reader)(nil)
	_ sqlread.VersionRecorder = (*Reader)(nil)
	_ sqlread.Chunker         = (*Reader)(nil)
	_ sqlread.PlanInspector   = (*Reader)(nil)
)

// NewReader returns a reader for a validated *Config. It does no I/O.
func NewReader(config plugins.Config, setup plugins.Setup) (plugins.Reader, error) {
	c, ok := config.(*Config)
	if !ok {
		return nil, fmt.Errorf("make postgresql reader: a config of type %T", config)
	}
	if folds(setup.Dialect) {
		c = c.folded()
	}
	endpoints, found := c.endpoints()
	job, err := sqlread.NewJob(&c.Config, dialect(), setup, endpoints, found)
	if err != nil {
		return nil, wrapError("make postgresql reader", err)
	}
	job.Only = c.Only
	r := &Reader{config: c, sessions: make(map[int]*session)}
	r.Reader = sqlread.NewReader(job, setup, r)
	return r, nil
}

func (r *Reader) special() specialPolicy { return r.config.special() }

// specialOf is the policy for the values of one column.
func (r *Reader) specialOf(column string) specialPolicy {
	return pick.If(r.config.SpecialValue == "" && special.IsKept(r.Setup, column), specialKeep, r.special())
}

// BeginSplit implements sqlread.RowSource. It opens the split's view and chooses the decoders. It reuses the
// connection if the previous split was read completely.
func (r *Reader) BeginSplit(ctx context.Context, split sqlread.Split) error {
	if r.session != nil && !r.ContinuesView() && (r.session.in.busy || r.inSplitTx || r.inPageTx) {
		r.disconnect(r.endpoint)
	}
	s, err := r.connect(ctx, split.Endpoint)
	if err != nil {
		return err
	}
	r.session, r.endpoint, r.decoder = s, split.Endpoint, nil
	if err := r.awaitReplica(ctx, split); err != nil {
		return err
	}
	if err := r.beginSplitTx(ctx, split); err != nil {
		return err
	}
	if err := r.checkNotAltered(ctx, split); err != nil {
		return err
	}
	batchIndexes, constants, err := r.Job.BatchIndexes(split, r.Setup.Columns)
	if err != nil {
		return err
	}
	r.constants = constants
	r.query = r.Job.SelectFor(split, r.Setup.Columns)
	fields, err := r.describeQuery(ctx, split.Endpoint, r.Job.Query(sqlread.Select{From: r.query.From, List: r.query.List}, sqlread.Split{}, nil))
	if err != nil {
		return err
	}
	columns, err := r.match(fields, batchIndexes)
	if err != nil {
		return err
	}
	keys := pick.If(split.Ordered, len(split.Key), 0)
	r.query, r.wrapWithCasts = withCasts(r.query, fields, keys)
	r.decoder = newDecoder(columns, keys)
	r.decoder.HideKeys = r.Job.SelectedExpressions() != ""
	return nil
}

// StartQuery implements sqlread.RowSource with one COPY.
func (r *Reader) StartQuery(ctx context.Context, s sqlread.Split, after sqlread.Tuple, rows int) error {
	query := r.Job.Query(r.query, s, after)
	if rows > 0 {
		query = r.Job.Limit(query, rows)
	}
	if r.wrapWithCasts != nil {
		query = r.wrapWithCasts(query)
	}
	if !r.inSplitTx && r.snapshotToken == "" {
		if _, err := r.beginLocked(ctx, s, "BEGIN READ ONLY", r.lockRestSQL(s)+pick.If(s.Ordered, "; "+forceIndexScan, "")); err != nil {
			return err
		}
		r.inPageTx = true
	}
	var err error
	r.copy, err = startCopy(ctx, r.session.in, copyOf(query), r.session.QueryTimeout)
	return err
}

// beginSplitTx begins the transaction that gives all pages of a split one view. A single statement or
// an attached reader needs none.
func (r *Reader) beginSplitTx(ctx context.Context, split sqlread.Split) error {
	if r.ContinuesView() {
		return r.checkKeptView(ctx, split)
	}
	r.inSplitTx = false
	if r.notedView != nil {
		r.notedView.Store("")
	}
	if r.readsBlocks(split) {
		return r.joinBlockSnapshot(ctx)
	}
	if r.notedView != nil && !split.Ordered && r.snapshotToken == "" {
		return r.noteView(ctx, split)
	}
	if r.SplitSnapshot() != "" {
		return r.joinSplitSnapshot(ctx, split)
	}
	if !split.Ordered && !r.NeedsView() {
		return nil
	}
	var err error
	switch {
	case r.snapshotToken != "":
		_, err = r.session.query(ctx, forceIndexScan)
	case r.Setup.Consistency != plugins.ConsistencyNone:
		r.inSplitTx = true
		err = r.beginOwnSnapshot(ctx, split)
	}
	return err
}

// forceIndexScan forces index scans until the transaction ends. Sorting the rest of the split for every page would
// take quadratic time.
const forceIndexScan = withoutJIT + "SELECT " + indexScanSettings

const indexScanSettings = "set_config('enable_sort', 'off', true), set_config('enable_seqscan', 'off', true), " +
	"set_config('enable_bitmapscan', 'off', true)"

// FetchRows implements sqlread.RowSource.
func (r *Reader) FetchRows(ctx context.Context, b *plugins.Batch) error {
	stop := r.session.in.CancelOn(ctx)
	err := r.fill(ctx, b)
	if !stop() && err == nil {
		err = ctx.Err()
	}
	if err != errCopyDone {
		return err
	}
	if r.inPageTx {
		r.inPageTx = false
		if _, err := r.session.query(ctx, "COMMIT"); err != nil {
			return err
		}
	}
	return io.EOF
}

// LastKey implements sqlread.RowSource.
func (r *Reader) LastKey() (sqlread.Tuple, error) { return r.decoder.Key(r.decoder.LastRow) }

// EndSplit implements sqlread.RowSource.
func (r *Reader) EndSplit(ctx context.Context) error {
	if !r.inSplitTx {
		return nil
	}
	r.inSplitTx = false
	_, err := r.session.query(ctx, "COMMIT")
	return err
}

// fill reads rows until the batch is full or the copy ends.
func (r *Reader) fill(ctx context.Context, b *plugins.Batch) error {
	for !b.Full() {
		if r.decoder.decodeBlock(r.copy, b, r.constants, r.Setup.MaxRowBytes) {
			continue
		}
		p, size, err := r.copy.next(ctx, r.Setup.MaxRowBytes)
		if err != nil {
			return err
		}
		if size > r.Setup.MaxRowBytes {
			if err := r.decoder.RefuseLarge(b, p, size, r.Setup.MaxRowBytes); err != nil {
				return err
			}
			continue
		}
		if column, why := r.decoder.decodeRow(p, b.Columns); why != decoded {
			c := &r.decoder.columns[column]
			if err := r.decoder.RefuseValue(b, p, c.name, c.column, refusals[why]); err != nil {
				return err
			}
			continue
		}
		sqlread.EndRow(b, r.constants, size)
	}
	return nil
}

// Close implements plugins.Reader.
func (r *Reader) Close() error {
	if r.exporter != nil {
		r.exporter.close()
		r.exporter = nil
	}
	r.snapshotToken = ""
	r.releaseSessions()
	return r.Reader.Close()
}

// Disconnect implements sqlread.RowSource.
func (r *Reader) Disconnect() {
	for endpoint := range r.sessions {
		r.disconnect(endpoint)
	}
}

// disconnect ends the connection to an endpoint, with its transaction.
func (r *Reader) disconnect(endpoint int) {
	s := r.sessions[endpoint]
	if s == nil {
		return
	}
	s.end()
	delete(r.sessions, endpoint)
	if r.session == s {
		r.forgetSession()
	}
}

// forgetSession drops the state of the open split.
func (r *Reader) forgetSession() {
	r.session, r.decoder, r.copy, r.inSplitTx, r.inPageTx = nil, nil, nil, false, false
}

// connect returns the connection to an endpoint, in the snapshot if the reader
// is attached to one.
func (r *Reader) connect(ctx context.Context, endpoint int) (*session, error) {
	if s := r.sessions[endpoint]; s != nil {
		return s, nil
	}
	s, found := r.idleSessions(endpoint).Take(ctx, ping)
	if !found {
		var err error
		if s, err = r.connectNew(ctx, endpoint); err != nil {
			return nil, err
		}
	}
	if r.snapshotToken != "" {
		if err := s.joinSnapshot(ctx, r.snapshotToken); err != nil {
			s.close()
			return nil, wrapError("join the snapshot", err)
		}
	}
	r.sessions[endpoint] = s
	return s, nil
}

// rowSecurityOn matches a statement that lets a policy hide rows again; see readSetup.
var rowSecurityOn = lazyregexp.New(`(?i)\brow_security\W+(to\W+)?(on|true|yes|1|default)\b|\breset\s+row_security\b`)

// SourceInfo implements plugins.SourceDescriber.
func (r *Reader) SourceInfo() plugins.SourceInfo {
	info := r.Reader.SourceInfo()
	if slices.ContainsFunc(r.config.Session, rowSecurityOn().MatchString) {
		info.Losses = []plugins.Loss{{Code: "row_security", Message: "row_security is on, so only the rows that the account sees were read"}}
	}
	return info
}

// sessionSetup returns the first statements of a connection.
func (r *Reader) sessionSetup(t sqlconn.Target) sessionSetup {
	own := append(urlSettings(t), r.config.Session...)
	if limit := r.config.PreviewLimit(); limit > 0 {
		own = append(own, fmt.Sprint("SET statement_timeout = ", limit.Milliseconds()))
	}
	return readSetup(sessionZone(r.Setup), own)
}

// connectNew dials one address after the other.
func (r *Reader) connectNew(ctx context.Context, endpoint int) (*session, error) {
	e := r.Job.Endpoints[endpoint]
	return sqlconn.Connect(ctx, e, func(t sqlconn.Target, address string) (*session, error) {
		login, err := r.config.Login(system, e, t, address)
		if err != nil {
			return nil, err
		}
		s, err := dial(ctx, login, r.sessionSetup(t))
		if err == nil {
			s.chosenZone = r.Setup.SessionZone
		}
		if err == nil && len(e.Queries) == 0 {
			if err = s.checkFlavor(ctx); err != nil {
				s.end()
			}
		}
		return s, fault.Connecting(wrapError("connect to "+address, err))
	})
}
