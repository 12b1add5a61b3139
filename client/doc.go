// Package client runs weft's jobs from a Go program, in its own process or on YARN or Kubernetes.
//
// A [Client] loads, checks, plans and starts jobs, and finds and lists runs. A [Run] is watched, killed,
// resumed and verified. The command weft calls the same code, so both see the same runs. docs/topics/go-library.md
// says which names later releases keep.
//
// The package never prints or exits, and installs no signal handler or default logger. Warnings and steps
// reach the program as an [Event]. Every error is an [*Error]. A run that fails is no error: its [Result]
// says how it ended.
//
// A Client, a Job and a Run are safe for concurrent use, and need no Close. Each run has its own login,
// secrets, warnings and connections.
//
// Options and results are aliases of the types that the command uses. They may get new fields, so name the fields of
// options. go doc prints the fields when you give it the right side of the alias:
//
//	go doc github.com/weft-hadoop/weft/client/internal/start Options
package client
