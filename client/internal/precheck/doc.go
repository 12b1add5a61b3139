// Package precheck has the checks that read the source before a run begins: for mistakes in a new job, for hidden values
// in other columns, and for a pipe that has broken.
package precheck
