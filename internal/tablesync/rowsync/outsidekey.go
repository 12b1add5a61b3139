package rowsync

// OutsideKeyError says that rows violate a foreign key whose other table is not in the run. A comparison of all rows cannot
// mend that, so the hint of the cause must reach the user.
type OutsideKeyError struct{ Cause error }

func (e OutsideKeyError) Error() string { return e.Cause.Error() }

// Unwrap returns the cause.
func (e OutsideKeyError) Unwrap() error { return e.Cause }
