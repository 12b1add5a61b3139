// Package targetrows reads the rows of a sync's target back, in the types that its writer gets.
//
// A sync needs them where the source cannot tell: for the children of a deleted parent, for a value that a change leaves
// out, and for the rows of a topic whose column gets another type.
package targetrows
