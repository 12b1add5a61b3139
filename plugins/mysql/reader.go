package mysql

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// Reader reads tables and queries of MySQL and MariaDB. It reuses one connection for all splits,
// and has one per server for the catalog.
type Reader struct {
	*sqlread.Reader
	config       *Config
	textProtocol bool // text protocol, by choice or because the server knows no other

	zeroColumns sync.Map // the names that warnOfZero has reported

	bulk          *bulkConn
	bulkEndpoint  int // the endpoint of bulk
	catalogs      map[int]*catalogConn
	decoder       *decoder
	prepared      *statement
	inResult      bool           // rows of the current result are still to come
	inTransaction bool           // a transaction holds the view of the split
	unusable      bool           // bulk is unusable
	hasNoViews    bool           // the server has refused to begin one
	snapshot      *snapshotState // the view of the whole run; nil for none
	lockConn      *bulkConn      // what Acquire holds
	constants     []sqlread.Constant
	notedView     *changelog.RecordedSnapshot // nil unless a sync by log needs it
}

var (
	_ plugins.Reader          = (*Reader)(nil)
	_ sqlread.Database        = (*Reader)(nil)
	_ sqlread.AutoIncrementer = (*Reader)(nil)
	_ sqlread.VersionRecorder = (*Reader)(nil)
	_ sqlread.Estimator       = (*Reader)(nil)
	_ sqlread.Suspender       = (*Reader)(nil)
)

// NewReader returns a reader for a validated *Config. It does no I/O.
func NewReader(config plugins.Config, setup plugins.Setup) (plugins.Reader, error) {
	c, ok := config.(*Config)
	if !ok {
		return nil, fmt.Errorf("make mysql reader: a config of type %T", config)
	}
	endpoints, found := c.endpoints()
	job, err := sqlread.NewJob(&c.Config, zoneOf(setup).dialect(), setup, endpoints, found)
	if err != nil {
		return nil, wire.WrapError("make mysql reader", err)
	}
	r := &Reader{config: c, catalogs: make(map[int]*catalogConn), textProtocol: c.Protocol == protocolText}
	r.Reader = sqlread.NewReader(job, setup, r)
	r.PageRows, r.Reconnects = 0, 0 // one result for each split, which Suspend can end
	return r, nil
}

// zeroPolicy is the policy for zero dates.
func (r *Reader) zeroPolicy() zeroPolicy { return zeroPolicy(r.config.ZeroDate) }

// zeroPolicyOf is the policy for the values of one column. Its description still follows zeroPolicy, so that a copy and
// a sync create the same table, and stored positions stay valid.
func (r *Reader) zeroPolicyOf(column string) zeroPolicy {
	return pick.If(r.config.mayKeepDates && special.IsKept(r.Setup, column), zeroSpecial, r.policyForOtherSystems())
}

// BeginSplit implements sqlread.RowSource. The connection of the previous split is used again if that
// split was read to its end.
func (r *Reader) BeginSplit(ctx context.Context, s sqlread.Split) error {
	if r.inTransaction && !r.ContinuesView() { // the previous split was left in its middle
		r.closeBulk()
	}
	return r.noteFailure(ctx, r.begin(ctx, s))
}

// StartQuery implements sqlread.RowSource.
func (r *Reader) StartQuery(ctx context.Context, s sqlread.Split, after sqlread.Tuple, rows int) error {
	return r.noteFailure(ctx, r.query(ctx, s, after, rows))
}

// noteFailure marks the connection as unusable, unless err is a server error or a cancellation.
func (r *Reader) noteFailure(ctx context.Context, err error) error {
	if err != nil && wire.ServerErrorOf(err) == nil && ctx.Err() == nil {
		r.unusable = true
	}
	return err
}

// query sends the query and chooses the decoders. rows is its limit; 0 for none.
func (r *Reader) query(ctx context.Context, split sqlread.Split, at sqlread.Tuple, rows int) error {
	keys := 0
	if split.Ordered {
		keys = len(split.Key)
	}
	batchIndexes, constants, err := r.Job.BatchIndexes(split, r.Setup.Columns)
	if err != nil {
		return err
	}
	r.constants = constants
	defs, err := r.executeInZone(ctx, split, at, rows)
	if err != nil {
		return err
	}
	r.inResult = true
	columns, err := r.match(defs, batchIndexes)
	if err != nil {
		return err
	}
	r.decoder = newDecoder(columns, keys, r.textProtocol)
	r.decoder.HideKeys = r.Job.SelectedExpressions() != ""
	return nil
}

// execute runs the query in the protocol of the connection.
func (r *Reader) execute(ctx context.Context, query string) ([]wire.ColumnDefinition, error) {
	if !r.textProtocol {
		st, err := r.bulk.prepare(ctx, query)
		if err == nil {
			r.prepared = &st
			return r.bulk.execute(ctx, st)
		}
		if err := r.fallBack(err); err != nil {
			return nil, err
		}
	}
	return r.bulk.query(ctx, query)
}

// fallBack switches to the text protocol if the server has no prepared statements and the
// job allows it. Otherwise it returns err.
func (r *Reader) fallBack(err error) error {
	if !errors.Is(err, errNoPrepare) || r.config.Protocol == protocolBinary {
		return err
	}
	r.textProtocol = true
	r.Setup.Log.Info("no prepared statements here, reading in the text protocol", "server", r.address(r.bulkEndpoint))
	return nil
}

// FetchRows implements sqlread.RowSource.
func (r *Reader) FetchRows(ctx context.Context, b *plugins.Batch) error {
	if limit := r.Patience(); limit > 0 && time.Since(r.bulk.in.LastRead) > limit {
		return r.Pause(ctx)
	}
	stop := r.bulk.in.CancelOn(ctx)
	err := r.fill(ctx, b)
	if !stop() && (err == nil || err == io.EOF) && ctx.Err() != nil {
		err = ctx.Err()
	}
	if err == io.EOF {
		return err
	}
	return r.noteFailure(ctx, err)
}

// LastKey implements sqlread.RowSource.
func (r *Reader) LastKey() (sqlread.Tuple, error) { return r.decoder.Key(r.decoder.LastRow) }

// fill reads rows until the batch is full or the result ends.
func (r *Reader) fill(ctx context.Context, b *plugins.Batch) error {
	for !b.Full() {
		if r.decoder.decodeBlock(r.bulk.in, b, r.constants, r.Setup.MaxRowBytes) {
			continue
		}
		p, size, err := r.bulk.in.next(ctx, r.Setup.MaxRowBytes)
		if err != nil {
			return err
		}
		if len(p) == 0 || p[0] >= headerEOF {
			if done, err := endOfRows(p, size); done || err != nil {
				r.inResult = false
				if err == nil {
					err = r.endResult()
				}
				if err == nil {
					err = io.EOF
				}
				return err
			}
		}
		if size > r.Setup.MaxRowBytes {
			if err := r.decoder.RefuseLarge(b, p, size, r.Setup.MaxRowBytes); err != nil {
				return err
			}
			continue
		}
		column, v := r.decoder.decodeRow(p, b.Columns)
		if v < 0 {
			c := &r.decoder.columns[column]
			if err := r.decoder.RefuseValue(b, p, c.Name, c.column, refusals[v]); err != nil {
				return err
			}
			continue
		}
		sqlread.EndRow(b, r.constants, size)
	}
	return nil
}

// endResult frees the statement of a result that was read to its end.
func (r *Reader) endResult() error {
	st := r.prepared
	if st == nil {
		return nil
	}
	r.prepared = nil
	return r.bulk.closeStatement(*st)
}

// drain reads and drops the rest of a small result.
func (r *Reader) drain(ctx context.Context) error {
	defer r.bulk.in.CancelOn(ctx)()
	return r.bulk.discardRows(ctx)
}

// Close implements plugins.Reader.
func (r *Reader) Close() error {
	r.leaveSnapshot()
	r.dropLock()
	r.releaseConnections()
	return r.Reader.Close()
}

// Disconnect implements sqlread.RowSource.
func (r *Reader) Disconnect() {
	r.closeBulk()
	for endpoint, conn := range r.catalogs {
		conn.close()
		delete(r.catalogs, endpoint)
	}
}

// catalogConn returns the catalog connection of the endpoint.
func (r *Reader) catalogConn(ctx context.Context, endpoint int) (*catalogConn, error) {
	if conn := r.catalogs[endpoint]; conn != nil {
		return conn, nil
	}
	if conn, found := r.idleCatalogs(endpoint).Take(ctx, pingCatalog); found {
		r.catalogs[endpoint] = conn
		return conn, nil
	}
	conn, err := tryAddresses(ctx, r, endpoint, func(login sqlconn.Login) (*catalogConn, error) {
		return dialCatalog(ctx, login, r.sessionSetup(endpoint))
	})
	if err != nil {
		return nil, err
	}
	conn.hasChosenZone = zoneOf(r.Setup).isChosen()
	r.catalogs[endpoint] = conn
	return conn, nil
}

// tryAddresses calls dial for one address after the other.
func tryAddresses[T any](ctx context.Context, r *Reader, endpoint int, dial func(sqlconn.Login) (T, error)) (T, error) {
	e := r.Job.Endpoints[endpoint]
	return sqlconn.Connect(ctx, e, func(t sqlconn.Target, address string) (none T, err error) {
		login, err := r.config.Login(system, e, t, address)
		if err != nil {
			return none, err
		}
		got, err := dial(login)
		return got, fault.Connecting(wire.WrapError("connect to "+address, err))
	})
}

// sessionSetup returns the statements for the endpoint's sessions.
func (r *Reader) sessionSetup(endpoint int) []sessionStatement {
	own := append([]string(nil), r.config.Session...)
	for _, t := range r.Job.Endpoints[endpoint].Targets {
		if variables := t.Parameters["sessionvariables"]; variables != "" {
			own = append(own, "SET SESSION "+variables)
			break
		}
	}
	list := readerSetup(zoneOf(r.Setup), own)
	if r.Setup.Syncs {
		list = append(list, allowInvalidDates)
	}
	if limit := r.config.PreviewLimit(); limit > 0 {
		list = previewSetup(list, limit)
	}
	if r.Setup.Pool != nil { // an idle connection must not keep the view and the locks of its last query
		list = append(list, sessionStatement{statement: "SET SESSION autocommit = 1"})
	}
	return list
}

// address names the endpoint in messages.
func (r *Reader) address(endpoint int) string {
	var list []string
	for _, t := range r.Job.Endpoints[endpoint].Targets {
		list = append(list, t.Addresses...)
	}
	return strings.Join(list, ", ")
}
