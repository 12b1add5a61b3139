package mysql

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// Reader reads tables and queries of MySQL and MariaDB. It reuses one connection for all splits,
// and has one per server for the catalogue.
type Reader struct {
	*sqlread.Reader
	config *Config
	text   bool // text protocol, by choice or because the server knows no other

	bulk     *bulkConn
	bulkEnd  int // the endpoint of bulk
	catalogs map[int]*catalogConn
	decoder  *decoder
	prepared *statement
	inResult bool        // rows of the current result are still to come
	begun    bool        // a transaction holds the view of the split
	unusable bool        // bulk is unusable
	view     *attachment // the view of the whole run; nil for none
	lock     *bulkConn   // what Acquire holds
	constant []sqlread.Constant
}

var (
	_ plugins.Reader    = (*Reader)(nil)
	_ sqlread.Database  = (*Reader)(nil)
	_ sqlread.Counter   = (*Reader)(nil)
	_ sqlread.Stamper   = (*Reader)(nil)
	_ sqlread.Estimator = (*Reader)(nil)
	_ sqlread.Suspender = (*Reader)(nil)
)

// NewReader returns a reader for a validated *Config. It does no I/O.
func NewReader(config plugins.Config, setup plugins.Setup) (plugins.Reader, error) {
	c, ok := config.(*Config)
	if !ok {
		return nil, fmt.Errorf("make mysql reader: a config of type %T", config)
	}
	ends, found := c.endpoints()
	job, err := sqlread.NewJob(&c.Config, zoneOf(setup).dialect(), setup, ends, found)
	if err != nil {
		return nil, fault("make mysql reader", err)
	}
	r := &Reader{config: c, catalogs: make(map[int]*catalogConn), text: c.Protocol == protocolText}
	r.Reader = sqlread.NewReader(job, setup, r)
	r.PageRows, r.Reconnects = 0, 0 // one result for each split, which Suspend can end
	return r, nil
}

// zero is the policy for zero dates.
func (r *Reader) zero() zeroPolicy { return zeroPolicy(r.config.ZeroDate) }

// Begin implements sqlread.Rows. The connection of the previous split is used again if that
// split was read to its end.
func (r *Reader) Begin(ctx context.Context, s sqlread.Split) error {
	if r.begun { // the previous split was left in its middle
		r.closeBulk()
	}
	return r.noteFailure(ctx, r.begin(ctx, s))
}

// Send implements sqlread.Rows.
func (r *Reader) Send(ctx context.Context, s sqlread.Split, behind sqlread.Tuple, _ int) error {
	return r.noteFailure(ctx, r.query(ctx, s, behind))
}

// noteFailure marks the connection as unusable, unless err is a server error or a cancellation.
func (r *Reader) noteFailure(ctx context.Context, err error) error {
	if err != nil && serverErrorOf(err) == nil && ctx.Err() == nil {
		r.unusable = true
	}
	return err
}

// query sends the query and chooses the decoders.
func (r *Reader) query(ctx context.Context, p sqlread.Split, at sqlread.Tuple) error {
	keys := 0
	if p.Ordered {
		keys = len(p.Key)
	}
	outs, constants, err := r.Job.Outs(p, r.Setup.Columns)
	if err != nil {
		return err
	}
	r.constant = constants
	defs, err := r.execute(ctx, r.Job.Statement(p, r.Setup.Columns, at))
	if err != nil {
		return err
	}
	r.inResult = true
	columns, err := r.match(defs, outs)
	if err != nil {
		return err
	}
	r.decoder = newDecoder(columns, keys, r.text)
	r.decoder.HideKeys = r.Job.Computed() != ""
	return nil
}

// execute runs the query in the protocol of the connection.
func (r *Reader) execute(ctx context.Context, query string) ([]definition, error) {
	if !r.text {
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
	r.text = true
	r.Setup.Log.Info("no prepared statements here, reading in the text protocol", "server", r.address(r.bulkEnd))
	return nil
}

// Fill implements sqlread.Rows.
func (r *Reader) Fill(ctx context.Context, b *plugins.Batch) error {
	if limit := r.Patience(); limit > 0 && time.Since(r.bulk.in.Touched) > limit {
		return r.Pause(ctx)
	}
	stop := r.bulk.in.Watch(ctx)
	err := r.fill(ctx, b)
	if !stop() && (err == nil || err == io.EOF) && ctx.Err() != nil {
		err = ctx.Err()
	}
	if err == io.EOF {
		return err
	}
	return r.noteFailure(ctx, err)
}

// Last implements sqlread.Rows.
func (r *Reader) Last() (sqlread.Tuple, error) { return r.decoder.Key(r.decoder.LastRow) }

// fill reads rows until the batch is full or the result ends.
func (r *Reader) fill(ctx context.Context, b *plugins.Batch) error {
	for !b.Full() {
		if r.decoder.decodeBlock(r.bulk.in, b, r.constant, r.Setup.MaxRowBytes) {
			continue
		}
		p, size, err := r.bulk.in.next(ctx, r.Setup.MaxRowBytes)
		if err != nil {
			return err
		}
		if len(p) == 0 || p[0] >= answerEOF {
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
		column, v := r.decoder.row(p, b.Columns)
		if v < 0 {
			c := &r.decoder.columns[column]
			if err := r.decoder.RefuseValue(b, p, c.name, c.column, refusals[v]); err != nil {
				return err
			}
			continue
		}
		sqlread.EndRow(b, r.constant, size)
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
	return r.bulk.forget(*st)
}

// drain reads and drops the rest of a small result.
func (r *Reader) drain(ctx context.Context) error {
	defer r.bulk.in.Watch(ctx)()
	return r.bulk.rest(ctx)
}

// Close implements plugins.Reader.
func (r *Reader) Close() error {
	r.leaveView()
	r.dropLock()
	return r.Reader.Close()
}

// Disconnect implements sqlread.Rows.
func (r *Reader) Disconnect() {
	r.closeBulk()
	for end, m := range r.catalogs {
		m.close()
		delete(r.catalogs, end)
	}
}

// catalog returns the catalogue connection of the endpoint.
func (r *Reader) catalog(ctx context.Context, end int) (*catalogConn, error) {
	if m := r.catalogs[end]; m != nil {
		return m, nil
	}
	m, err := tryAddresses(ctx, r, end, func(s sqlconn.Login) (*catalogConn, error) {
		return dialCatalog(ctx, s, r.sessionSetup(end))
	})
	if err != nil {
		return nil, err
	}
	r.catalogs[end] = m
	return m, nil
}

// tryAddresses calls dial for one address after the other.
func tryAddresses[T any](ctx context.Context, r *Reader, end int, dial func(sqlconn.Login) (T, error)) (T, error) {
	e := r.Job.Ends[end]
	return sqlconn.Connect(ctx, e, func(t sqlconn.Target, address string) (none T, err error) {
		login, err := r.config.Login(system, e, t, address)
		if err != nil {
			return none, err
		}
		got, err := dial(login)
		return got, fault("connect to "+address, err)
	})
}

// sessionSetup returns the statements for the endpoint's sessions.
func (r *Reader) sessionSetup(end int) []setup {
	own := append([]string(nil), r.config.Session...)
	for _, t := range r.Job.Ends[end].Targets {
		if variables := t.Parameters["sessionvariables"]; variables != "" {
			own = append(own, "SET SESSION "+variables)
			break
		}
	}
	return sessionSetup(zoneOf(r.Setup), own)
}

// address names the endpoint in messages.
func (r *Reader) address(end int) string {
	var list []string
	for _, t := range r.Job.Ends[end].Targets {
		list = append(list, t.Addresses...)
	}
	return strings.Join(list, ", ")
}
