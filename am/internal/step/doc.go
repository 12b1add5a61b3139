// Package step has what the master, its tables and its feed need to run blocking work beside their loop: deadlines, the
// queues to and from the loop, and the conversion of errors and panics into failures of the state machine.
package step
