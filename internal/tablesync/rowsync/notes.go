package rowsync

import "github.com/weft-hadoop/weft/plugins"

// The reasons of the notes by which a writer says what a sync will do with its target.
const (
	NoteCompares plugins.Reason = "sync compares"
	NoteCreates  plugins.Reason = "sync creates"
	NoteReplaces plugins.Reason = "sync replaces"
)
