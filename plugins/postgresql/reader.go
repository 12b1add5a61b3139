package postgresql

import (
	"context"
	"fmt"
	"io"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// Reader reads tables and queries of PostgreSQL. It has one connection per server, for both
// catalogue queries and rows.
type Reader struct {
	*sqlread.Reader
	config   *Config
	sessions map[int]*session
	exporter *session // holds an exported snapshot
	attached string   // the token of the snapshot that every session joins
	query    sqlread.Selection
	outer    func(query string) string // wraps query to cast its columns to types with a decoder; nil if not needed
	session  *session                  // of the open split
	end      int                       // the server that it leads to
	decoder  *decoder
	copy     *copyOut
	inView   bool // a transaction is open for this split
	inPage   bool // one is open for this copy
	constant []sqlread.Constant
}

var (
	_ plugins.Reader   = (*Reader)(nil)
	_ sqlread.Database = (*Reader)(nil)
	_ sqlread.Counter  = (*Reader)(nil)
	_ sqlread.Stamper  = (*Reader)(nil)
	_ sqlread.Cutter   = (*Reader)(nil)
	_ sqlread.Planner  = (*Reader)(nil)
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
	ends, found := c.endpoints()
	job, err := sqlread.NewJob(&c.Config, dialect(), setup, ends, found)
	if err != nil {
		return nil, fault("make postgresql reader", err)
	}
	r := &Reader{config: c, sessions: make(map[int]*session)}
	r.Reader = sqlread.NewReader(job, setup, r)
	return r, nil
}

func (r *Reader) special() specialPolicy { return specialPolicy(r.config.SpecialValue) }

// Begin implements sqlread.Rows. It opens the split's view and chooses the decoders. It reuses the
// connection if the previous split was read completely.
func (r *Reader) Begin(ctx context.Context, s sqlread.Split) error {
	if r.session != nil && (r.session.in.busy || r.inView || r.inPage) {
		r.disconnect(r.end)
	}
	n, err := r.connect(ctx, s.Endpoint)
	if err != nil {
		return err
	}
	r.session, r.end, r.decoder = n, s.Endpoint, nil
	if err := r.awaitReplica(ctx, s); err != nil {
		return err
	}
	if err := r.openView(ctx, s); err != nil {
		return err
	}
	outs, constants, err := r.Job.Outs(s, r.Setup.Columns)
	if err != nil {
		return err
	}
	r.constant = constants
	r.query = r.Job.Selection(s, r.Setup.Columns)
	fields, err := r.ask(ctx, s.Endpoint, r.Job.Query(sqlread.Selection{From: r.query.From, List: r.query.List}, sqlread.Split{}, nil))
	if err != nil {
		return err
	}
	columns, err := r.match(fields, outs)
	if err != nil {
		return err
	}
	keys := pick(s.Ordered, len(s.Key), 0)
	r.query, r.outer = withCasts(r.query, fields, keys)
	r.decoder = newDecoder(columns, keys)
	r.decoder.HideKeys = r.Job.Computed() != ""
	return nil
}

// Send implements sqlread.Rows with one COPY.
func (r *Reader) Send(ctx context.Context, s sqlread.Split, behind sqlread.Tuple, rows int) error {
	query := r.Job.Query(r.query, s, behind)
	if rows > 0 {
		query = r.Job.First(query, rows)
	}
	if r.outer != nil {
		query = r.outer(query)
	}
	if !r.inView && r.attached == "" {
		if _, err := r.session.rows(ctx, "BEGIN READ ONLY"); err != nil {
			return err
		}
		r.inPage = true
	}
	var err error
	r.copy, err = startCopy(ctx, r.session.in, copyOf(query), r.session.QueryTimeout)
	return err
}

// openView begins the transaction that gives all pages of a split one view. A single statement or
// an attached reader needs none.
func (r *Reader) openView(ctx context.Context, p sqlread.Split) error {
	r.inView = false
	if !p.Ordered {
		return nil
	}
	if r.attached == "" && r.Setup.Consistency != plugins.ConsistencyNone {
		if _, err := r.session.rows(ctx, beginView); err != nil {
			return err
		}
		r.inView = true
	}
	_, err := r.session.rows(ctx, byIndex)
	return err
}

// byIndex forces index scans. Sorting the rest of the split for every page would take quadratic
// time.
const byIndex = "SELECT set_config('enable_sort', 'off', false), set_config('enable_seqscan', 'off', false), " +
	"set_config('enable_bitmapscan', 'off', false), set_config('jit', 'off', false)"

// Fill implements sqlread.Rows.
func (r *Reader) Fill(ctx context.Context, b *plugins.Batch) error {
	stop := r.session.in.Watch(ctx)
	err := r.fill(ctx, b)
	if !stop() && err == nil {
		err = ctx.Err()
	}
	if err != errEnd {
		return err
	}
	if r.inPage {
		r.inPage = false
		if _, err := r.session.rows(ctx, "COMMIT"); err != nil {
			return err
		}
	}
	return io.EOF
}

// Last implements sqlread.Rows.
func (r *Reader) Last() (sqlread.Tuple, error) { return r.decoder.Key(r.decoder.LastRow) }

// End implements sqlread.Rows.
func (r *Reader) End(ctx context.Context) error {
	if !r.inView {
		return nil
	}
	r.inView = false
	_, err := r.session.rows(ctx, "COMMIT")
	return err
}

// fill reads rows until the batch is full or the copy ends.
func (r *Reader) fill(ctx context.Context, b *plugins.Batch) error {
	for !b.Full() {
		if r.decoder.decodeBlock(r.copy, b, r.constant, r.Setup.MaxRowBytes) {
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
		if column, why := r.decoder.row(p, b.Columns); why != decoded {
			c := &r.decoder.columns[column]
			if err := r.decoder.RefuseValue(b, p, c.name, c.column, refusals[why]); err != nil {
				return err
			}
			continue
		}
		sqlread.EndRow(b, r.constant, size)
	}
	return nil
}

// Close implements plugins.Reader.
func (r *Reader) Close() error {
	if r.exporter != nil {
		r.exporter.close()
		r.exporter = nil
	}
	r.attached = ""
	return r.Reader.Close()
}

// Disconnect implements sqlread.Rows.
func (r *Reader) Disconnect() {
	for end := range r.sessions {
		r.disconnect(end)
	}
}

// disconnect ends the connection to an endpoint, with its transaction.
func (r *Reader) disconnect(end int) {
	n := r.sessions[end]
	if n == nil {
		return
	}
	n.restore()
	n.close()
	delete(r.sessions, end)
	if r.session == n {
		r.session, r.decoder, r.copy, r.inView, r.inPage = nil, nil, nil, false, false
	}
}

// connect returns the connection to an endpoint, in the snapshot if the reader
// is attached to one.
func (r *Reader) connect(ctx context.Context, end int) (*session, error) {
	if n := r.sessions[end]; n != nil {
		return n, nil
	}
	n, err := r.connectNew(ctx, end)
	if err != nil {
		return nil, err
	}
	if r.attached != "" {
		if err := n.join(ctx, r.attached); err != nil {
			n.close()
			return nil, fault("join the snapshot", err)
		}
	}
	r.sessions[end] = n
	return n, nil
}

// connectNew dials one address after the other.
func (r *Reader) connectNew(ctx context.Context, end int) (*session, error) {
	e := r.Job.Ends[end]
	return sqlconn.Connect(ctx, e, func(t sqlconn.Target, address string) (*session, error) {
		login, err := r.config.Login(system, e, t, address)
		if err != nil {
			return nil, err
		}
		n, err := dial(ctx, login, readSetup(sessionZone(r.Setup), append(ofURL(t), r.config.Session...)))
		return n, fault("connect to "+address, err)
	})
}
