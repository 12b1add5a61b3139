package client

// The public types are declared in this package, so that go doc shows their fields. The packages below internal cannot import
// them, and have types with the same fields. A function publicX turns such a value into an X, and the method internal does the
// opposite. TestConversionsKeepAllFields finds a field that one of them forgets.

// convertAll converts each element of a list. A nil list stays nil, because its JSON form differs from that of an empty one.
func convertAll[From, To any](list []From, convert func(From) To) []To {
	if list == nil {
		return nil
	}
	converted := make([]To, len(list))
	for i, item := range list {
		converted[i] = convert(item)
	}
	return converted
}

// convertPointer converts the value that p points to. nil stays nil.
func convertPointer[From, To any](p *From, convert func(From) To) *To {
	if p == nil {
		return nil
	}
	return new(convert(*p))
}
