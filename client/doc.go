// Package client runs weft's jobs from a Go program, in its own process or on YARN or Kubernetes.
//
// A [Client] loads, checks, plans and starts jobs, and finds and lists runs. A [Run] is watched, killed,
// resumed and verified. The command weft is built on this package, so both see the same runs.
//
// The package never prints or exits, and installs no signal handler or default logger. Warnings and steps
// reach the program as an [Event]. Every error is an [*Error]. A run that fails is no error: its [Result]
// says how it ended.
//
// A Client, a Job and a Run are safe for concurrent use, and need no Close. Each run has its own login,
// secrets, warnings and connections.
//
// The API may get new fields and methods. Name the fields of options.
package client
