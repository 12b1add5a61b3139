// Package days tests --partition KEY=VALUE on tables that their owners have made, and its refusals. test/targets plays the
// histories of that mode on each target.
package days
