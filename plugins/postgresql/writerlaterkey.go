package postgresql

import (
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
)

var keyBuilder = &sqldb.KeyBuilder{IsUsable: gainsByLaterKey, FindObstacle: findLogReaders, CreateStaging: createKeylessStaging,
	AddKey: addPrimaryKey, SwapOrInsert: swapOrInsert}

// gainsByLaterKey leaves out the relatives, whose storage may depend on the key.
func gainsByLaterKey(c sqldb.Conn) bool { return !flavorBehind(c).IsRelative() }

// findLogReaders names a publication or a logical replication slot of the database. Their readers would get the rows under
// the name of the staging table.
func findLogReaders(ctx context.Context, c sqldb.Conn) (string, error) {
	if flavorBehind(c).lacksPublications {
		return "", nil
	}
	return sqlconn.FirstValue(c.Query(ctx, "SELECT 'its database has the publication ' || pubname FROM pg_publication "+
		"UNION ALL SELECT 'its database has the replication slot ' || slot_name FROM pg_replication_slots WHERE database = current_database() LIMIT 1"))
}

func createKeylessStaging(ctx context.Context, c sqldb.Conn, target, staging sqlconn.Table) error {
	return createLike(ctx, c, target, staging, "INCLUDING ALL EXCLUDING INDEXES")
}

// execOnAllRows runs a statement without queryTimeOut, because the server is silent until it has been through all rows.
func execOnAllRows(ctx context.Context, c sqldb.Conn, statement string) error {
	return sqldb.OnAllRows(c, func() error { return sqldb.ExecAll(ctx, c, statement) })
}

// OnAllRows implements sqldb.PatientConn.
func (s *writeSession) OnAllRows(step func() error) error {
	defer func(usual time.Duration) { s.in.IdleTimeout = usual }(s.in.IdleTimeout)
	s.in.IdleTimeout = sqldb.AllRowsTimeout
	return step()
}

func addPrimaryKey(ctx context.Context, c sqldb.Conn, t sqlconn.Table, design *sqlddl.Table) error {
	keys, err := c.Query(ctx, "SELECT 1 FROM pg_index WHERE indisprimary AND indrelid = "+regclass(t))
	if err != nil || len(keys) > 0 {
		return err
	}
	const limitExceeded = "53400"
	err = execOnAllRows(ctx, c, "ALTER TABLE "+t.Quoted(quotes)+" ADD "+keySQL(design))
	if sqlState(err) == limitExceeded { // a key that is in place needs no temporary file
		return fmt.Errorf("%w (temp_file_limit)", sqldb.ErrKeyRefused)
	}
	return err
}

func swapOrInsert(ctx context.Context, c sqldb.Conn, target, staging, replaced sqlconn.Table, columns string, approve func(why string) error) error {
	why, err := swapIfEmpty(ctx, c, target, staging, replaced)
	if why == "" || err != nil {
		return err
	}
	if err := approve(why); err != nil {
		return err
	}
	return moveRows(ctx, c, target, staging, columns)
}
