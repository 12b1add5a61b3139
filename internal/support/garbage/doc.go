// Package garbage keeps the heap small while it holds large buffers, such as a group of rows of ORC
// or a LOB.
//
// The runtime lets garbage grow to a multiple of the live heap, because it assumes that a larger heap
// takes longer to collect. Buffers have no pointers and add little to that time. Code that makes large
// buffers therefore calls [Limit] between its steps. A database driver makes its copies within one
// call, so its caller uses [LimitDuring].
package garbage
