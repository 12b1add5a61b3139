// Package clean finds and removes what old runs have left: their folders, their leftovers in sources and targets, and
// uploaded programs.
package clean
