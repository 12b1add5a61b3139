package mysql

import (
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// WrapError implements sqlread.Querier.
func (r *Reader) WrapError(op string, err error) error { return wire.WrapError(op, err) }

// IsTableMissing implements sqlread.Catalog.
func (r *Reader) IsTableMissing(err error) bool { return wire.IsServerError(err, wire.ErrNoSuchTable) }

// errNotInCharset are the errors of a comparison with text that the column's
// character set does not have.
var errNotInCharset = []int{1267, 3854, 3988}

// IsCharsetMismatch implements sqlread.Estimator.
func (r *Reader) IsCharsetMismatch(err error) bool {
	return wire.IsServerError(err, errNotInCharset...)
}
