package postgresql

import "github.com/weft-hadoop/weft/internal/sql/sqlread"

var _ sqlread.NaNKeeper = (*Reader)(nil)

// KeepsNaN implements sqlread.NaNKeeper.
func (r *Reader) KeepsNaN(column string) bool { return r.specialOf(column) == specialKeep }
