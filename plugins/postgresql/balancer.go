package postgresql

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// Pgpool-II sends a message with several statements to the primary, and may send a single query to a standby. That query is
// then outside of the snapshot which the other message has joined. Pgpool-II chooses the standby once for each connection.
// With statement_level_load_balance it chooses one for each statement, so a check of the connection proves nothing then.

var errReadsElsewhere = errors.New("a pooler sends the reads to another server than the snapshot")

// checkReadsInPlace returns errReadsElsewhere unless a single query runs in the open transaction. begun is what
// transactionStart has returned in a message with several statements.
func (s *session) checkReadsInPlace(ctx context.Context, begun string) error {
	if s.readsInPlace {
		return nil
	}
	found, err := sqlconn.FirstValue(s.query(ctx, "SELECT "+transactionStart))
	s.readsInPlace = err == nil && found == begun
	if err == nil && !s.readsInPlace {
		return errReadsElsewhere
	}
	return err
}

// transactionStart differs between transactions and servers. It calls no volatile function, which Pgpool-II would send to the primary.
const transactionStart = "now()"
