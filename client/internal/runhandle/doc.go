// Package runhandle finds a run, follows it and kills it. It completes each result with the command that continues the
// run.
package runhandle
