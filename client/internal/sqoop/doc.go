// Package sqoop translates a command of Sqoop 1.4 into a native job. It starts no run, and the engine knows nothing of it.
//
// [Split] separates weft's flags from Sqoop's arguments, [Parse] reads those, and [Translate] makes the job. options.go
// lists each option with what weft does about it.
//
// Sqoop's output depends on the types of the columns, and it matches columns by position. So a translation asks a [Site]
// for the columns of both sides. It must give the same job before and after a failed run, because a retry with another job
// is refused.
package sqoop
