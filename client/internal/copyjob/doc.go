// Package copyjob turns the arguments and flags of weft copy and weft sync into a job file.
//
// A Builder applies the flags in steps. The packages diff and look use the steps that concern the source, so that a flag
// means the same in each command.
package copyjob
