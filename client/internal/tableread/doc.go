// Package tableread describes and reads one table outside of a run, for a comparison or a check.
package tableread
