// Package runhandle lists and finds runs, follows them and kills them. It completes each result with the command that
// continues the run.
package runhandle
