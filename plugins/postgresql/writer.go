package postgresql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// NewWriter returns the writer of a validated config. It does no I/O.
func NewWriter(config plugins.Config, setup plugins.Setup) (plugins.Writer, error) {
	return sqltarget.FromConfig[*WriterConfig]("postgresql", config, setup)
}

// OpenDatabase returns the database of the job's table, for weft's own use. It does no I/O.
func (c *WriterConfig) OpenDatabase(setup plugins.Setup) (*sqldb.Database, error) {
	if c.Writes() == "" {
		return nil, sqlconfig.ErrNotValidated
	}
	endpoint, err := c.Endpoint(setup.Dialect)
	if err != nil {
		return nil, err
	}
	connector := &writerDatabase{config: c, endpoint: endpoint, setup: setup}
	return sqldb.New(writerSystem, connector, &c.Config, endpoint, setup), nil
}

// sender sends rows by COPY FROM STDIN under a savepoint.
type sender struct {
	*sqlwrite.Load
	session   *writeSession
	tableInfo *tableInfo
	columns   []targetColumn

	isInZone bool   // the rows need the zone of the application
	binary   bool   // every column has an encoder
	fields   uint16 // in each tuple
	emptySQL string // empties the table of incoming rows; "" in mode insert
	copySQL  string
	mergeSQL string // after the COPY into the table of incoming rows; "" in mode insert
	// distinctKeysSQL counts the rows that a merge must change; "" if unknown.
	distinctKeysSQL string
	// doubledKeySQL finds an incoming key that the table and its children have twice; "" without children.
	doubledKeySQL string
	// beforeValues and afterValues enclose the rows of a stream.
	beforeValues, afterValues string
	// upsertSQL and updateSQL take many rows of a stream by COPY.
	upsertSQL, updateSQL string
	plain                [64]byte // room for the text of a number
}

// targetColumn is one column as it is written.
type targetColumn struct {
	columnInfo
	batchIndex int // in the batch, which has generated columns too
	encode     encodeFunc
	exact      exactFunc // nil if the server keeps every text as it is
}

// newSender returns the Sender of an attempt.
func (s *writeSession) newSender(ctx context.Context, table *tableInfo, l *sqlwrite.Load) (*sender, error) {
	to := &sender{Load: l, session: s, tableInfo: table, binary: true, fields: uint16(len(l.Columns))}
	for _, sent := range l.Columns {
		c := table.columns[sent.TableIndex]
		c.TargetColumn = sent.TargetColumn
		column := targetColumn{columnInfo: c, batchIndex: sent.BatchIndex, encode: encoders[c.oid]}
		if column.encode == nil {
			column.exact = exactOf(c)
		}
		if c.oid == oidMoney && c.Kind == plugins.KindDecimal {
			column.encode = c.money.encode
		}
		to.columns = append(to.columns, column)
		to.binary = to.binary && column.encode != nil
	}
	if err := to.prepareCopy(ctx); err != nil {
		return nil, err
	}
	var err error
	delete(s.zones.tables, l.Into.Quoted(quotes))
	to.isInZone, err = s.writesInZone(ctx, l.Into.Quoted(quotes), to.copySQL)
	return to, wrapWriteError("look up table "+l.Into.String(), err)
}

// WantsLargeBatches implements sqlwrite.BulkSender: a batch is one COPY, if batchSize allows.
func (s *sender) WantsLargeBatches() bool { return s.Config.BatchSize > plugins.DefaultBatchRows }
