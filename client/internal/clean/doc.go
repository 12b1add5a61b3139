// Package clean finds and removes what old runs have left: their folders, their leftovers in sources and targets, and
// uploaded programs.
//
// Most runs that have stopped in their commit stay, because only a resume can make the rest of their rows visible. If such a
// commit can never be completed, the user must remove TARGET/.weft-RUN and the run folder, and first back-fill the rows of an
// incremental job. On an object store, the open uploads of that run then stay until a lifecycle rule aborts them.
package clean
