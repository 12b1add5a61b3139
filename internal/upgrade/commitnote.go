package upgrade

// CommitNoteWithoutUnderscore is the name that weft 0.4.0 to 0.6.0 have given the note of a commit into a folder. It has the
// fields of today, without those that say which rows the run has read. Its commit may be alive, so nobody renames it.
const CommitNoteWithoutUnderscore = "committing.json"
