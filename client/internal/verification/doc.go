// Package verification compares a target with what a run has written to it. It is weft verify.
package verification
