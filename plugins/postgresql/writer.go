package postgresql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// NewWriter returns the writer of a validated config. It does no I/O.
func NewWriter(config plugins.Config, setup plugins.Setup) (plugins.Writer, error) {
	return sqlwrite.Make("postgresql", writerSystem, config, setup, func(c *WriterConfig, end sqlconn.Endpoint) sqlwrite.Database {
		return &target{config: c, end: end, zone: sessionZone(setup)}
	})
}

// sender sends rows by COPY FROM STDIN under a savepoint.
type sender struct {
	*sqlwrite.Load
	session   *writeSession
	tableInfo *tableInfo
	columns   []targetColumn

	binary   bool   // every column has an encoder
	fields   uint16 // in each tuple
	copySQL  string
	mergeSQL string // after the COPY into the table of incoming rows; "" in mode insert
	// keptOutSQL counts the rows that a merge must change; "" if unknown.
	keptOutSQL string
}

// targetColumn is one column as it is written.
type targetColumn struct {
	columnInfo
	at     int // in the batch, which has generated columns too
	encode encodeFunc
	exact  exactFunc // nil if the server keeps every text as it is
}

// sender returns the Sender of an attempt.
func (s *writeSession) sender(ctx context.Context, g *tableInfo, l *sqlwrite.Load) (*sender, error) {
	w := &sender{Load: l, session: s, tableInfo: g, binary: true, fields: uint16(len(l.Columns))}
	for _, sent := range l.Columns {
		c := g.columns[sent.Of]
		c.TargetColumn = sent.TargetColumn
		to := targetColumn{columnInfo: c, at: sent.At, encode: encoders[c.oid]}
		if to.encode == nil {
			to.exact = exactOf(c)
		}
		if c.oid == oidMoney && c.Kind == plugins.KindDecimal {
			to.encode = c.money.encode
		}
		w.columns = append(w.columns, to)
		w.binary = w.binary && to.encode != nil
	}
	return w, w.prepareCopy(ctx)
}

// WantsLargeBatches implements plugins.BulkWriter: a batch is one COPY, if batchSize allows.
func (w *sender) WantsLargeBatches() bool { return w.Config.BatchSize > plugins.DefaultBatchRows }
