package plugins

// As finds an optional interface of a reader or writer. The engine finds all of them in this way.
//
// A wrapper, such as one that changes rows, has the method Unwrap() Reader or Unwrap() Writer. As
// returns the outermost value that implements T. A wrapper therefore implements only the interfaces
// whose answers it changes.
func As[T any](side any) (T, bool) {
	for {
		if found, ok := side.(T); ok {
			return found, true
		}
		switch wrapper := side.(type) {
		case interface{ Unwrap() Reader }:
			side = wrapper.Unwrap()
		case interface{ Unwrap() Writer }:
			side = wrapper.Unwrap()
		default:
			var none T
			return none, false
		}
	}
}
