// Package targets asks the targets of a job without a run: for their loads, their rows, their missing objects and their
// guards against mass deletes. It also takes a table for the trial of weft doctor.
package targets
