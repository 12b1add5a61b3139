// Package position reads and sets the positions from which incremental jobs continue.
package position
