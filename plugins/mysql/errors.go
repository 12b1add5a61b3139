package mysql

// WrapError implements sqlread.Querier.
func (r *Reader) WrapError(op string, err error) error { return wrapError(op, err) }

// IsTableMissing implements sqlread.Catalog.
func (r *Reader) IsTableMissing(err error) bool { return isServerError(err, errNoSuchTable) }

// errNotInCharset are the errors of a comparison with text that the column's
// character set does not have.
var errNotInCharset = []int{1267, 3854, 3988}

// IsCharsetMismatch implements sqlread.Estimator.
func (r *Reader) IsCharsetMismatch(err error) bool { return isServerError(err, errNotInCharset...) }
