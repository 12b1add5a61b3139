package mysql

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// NewWriter returns the writer of a validated config. It does no I/O.
func NewWriter(config plugins.Config, setup plugins.Setup) (plugins.Writer, error) {
	return sqltarget.FromConfig[*WriterConfig]("mysql", config, setup)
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
	system := writerSystem
	if setup.Table != "" {
		system.TableInspector = oneOfMany{}
	}
	connector := &writerDatabase{config: c, endpoint: endpoint, zone: pick.If(setup.ToolSessions, ofDriver, inUTC), chosenZone: setup.SessionZone,
		keepsDates: setup.Syncs}
	return sqldb.New(system, connector, &c.Config, endpoint, setup), nil
}

// sender sends rows by LOAD DATA under a savepoint, or by INSERTs.
type sender struct {
	*sqlwrite.Load
	serverLimits
	config    *WriterConfig
	session   *writeSession
	tableInfo *tableInfo
	columns   []targetColumn
	packet    []byte
	// fixedColumns are those that an upsert must not change, because a hidden table may refer to them.
	fixedColumns []string
	// mayCascade says that REPLACE could cascade into a hidden table.
	mayCascade bool

	// zoned is nil unless the statements run in the zone of the application.
	zoned *zonedLoad

	loadStatement string
	loadText      loadEncoder
	loadPause     int // number of next batches that skip LOAD DATA
	loadFailures  int // in a row
	noPrepare     bool
	large         []largeRow // of the batch
}

// targetColumn is one column as it is written.
type targetColumn struct {
	columnInfo
	batchIndex int // in the batch, which has generated columns too
	parameter  uint16
}

// newSender returns the Sender of an attempt.
func (s *writeSession) newSender(table *tableInfo, l *sqlwrite.Load) *sender {
	to := &sender{Load: l, serverLimits: s.serverLimits, config: s.config, session: s, tableInfo: table, noPrepare: s.family.needsTextInserts}
	for _, sent := range l.Columns {
		c := table.columns[sent.TableIndex]
		c.Kind = sent.Kind // a date may be sent as text
		to.columns = append(to.columns, targetColumn{columnInfo: c, batchIndex: sent.BatchIndex, parameter: parameterType(sent.Kind)})
	}
	if l.IsStreamed { // the session keeps the prepared statements of only one table
		to.noPrepare = true
		to.canLoad = to.canLoad && l.Config.Writes() != sqlconfig.Upsert
	}
	to.loadStatement = to.loadSQL()
	return to
}

// WantsLargeBatches implements sqlwrite.BulkSender: a batch is one LOAD DATA.
func (s *sender) WantsLargeBatches() bool { return s.canLoad && s.tableInfo.transactional }

// CheckBatch implements sqlwrite.Sender.
func (s *sender) CheckBatch(_ context.Context, b *plugins.Batch) error {
	if s.config.AutoIncrement == numberZero {
		s.clearZeros(b)
	}
	s.refuseLostInstants(b)
	s.findLarge(b)
	return nil
}

// clearZeros makes NULL of 0 in the AUTO_INCREMENT column. The server then numbers the row, and weft does not look for it
// under the key 0 later.
func (s *sender) clearZeros(b *plugins.Batch) {
	at := slices.IndexFunc(s.columns, func(c targetColumn) bool { return c.NullReplacement == sqldb.NextNumber })
	if at < 0 {
		return
	}
	v := &b.Columns[s.columns[at].batchIndex]
	var cleared plugins.Vector
	cleared.Reset(v.Kind)
	isFloat := v.Kind == plugins.KindFloat32 || v.Kind == plugins.KindFloat64
	for i := range b.Rows {
		if v.IsNull(i) || isFloat && v.Floats[i] == 0 || !isFloat && !v.InData() && v.Ints[i] == 0 {
			cleared.AppendNull()
		} else {
			cleared.Append(v, i)
		}
	}
	*v = cleared
}

// Send implements sqlwrite.Sender.
func (s *sender) Send(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if s.mayCascade {
		return s.SendWithoutCascades(ctx, rows, func(rows []int32) error { return s.sendInZone(ctx, b, rows) })
	}
	return s.sendInZone(ctx, b, rows)
}

// loadOrInsert uses the fastest safe method.
func (s *sender) loadOrInsert(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if !s.tableInfo.transactional {
		return s.insertEach(ctx, b, rows)
	}
	if len(s.large) > 0 {
		return s.loadLarge(ctx, b, rows)
	}
	if !s.usesLoadData(len(rows)) {
		return s.insertAll(ctx, b, rows)
	}
	if err := s.loadAll(ctx, b, rows); err == nil || !s.loadRefused(err) {
		return err
	}
	return s.insertAll(ctx, b, rows)
}

// loadRefused reports whether INSERT may succeed after this error of LOAD DATA.
func (s *sender) loadRefused(err error) bool {
	if wire.IsServerError(err, 1148, 3948, 3950, 4166) { // LOCAL is not allowed after all
		s.canLoad = false
		return true
	}
	return errors.Is(err, errLoadMismatch) || isRowError(err) || wire.IsServerError(err, wire.ErrLockWait) ||
		wire.IsServerError(err, wire.ErrDeadlock) && s.UnitRows == 0
}
