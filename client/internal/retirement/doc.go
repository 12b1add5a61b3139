// Package retirement ends a job, and removes all that it has left except the rows of its target. It is weft retire.
package retirement
