package postgresql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
)

var _ sqlread.QueueProber = (*Reader)(nil)

// HasQueue implements sqlread.QueueProber. The statements are one transaction, so the lock ends with them.
func (r *Reader) HasQueue(ctx context.Context, s sqlread.Split) (bool, error) {
	session, err := r.connect(ctx, s.Endpoint)
	if err != nil || session.flavor.IsRelative() {
		return false, err
	}
	_, err = session.query(ctx, "SELECT set_config('lock_timeout', '200ms', true); "+r.touchSQL(s))
	if sqlState(err) == lockNotAvailable {
		return true, nil
	}
	return false, err
}
