package changelog

// BitSet is a set of small numbers. Its length must be above the largest number divided by 64.
type BitSet []uint64

// Add adds a number.
func (s BitSet) Add(n uint64) { s[n/64] |= 1 << (n % 64) }

// Has reports whether a number was added.
func (s BitSet) Has(n uint64) bool { return s[n/64]&(1<<(n%64)) != 0 }
