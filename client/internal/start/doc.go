// Package start starts and resumes runs.
//
// The state of the run id decides whether a call starts, attaches, reports, continues, restarts or refuses (decide.go).
// Package restart has the rules for starting again. A start first completes the stopped runs that would block the new one.
package start
