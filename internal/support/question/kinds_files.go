package question

// The kinds of questions about the files and the values that a job reads.
const (
	// ChangedFiles: a file of an inbox has changed since it was loaded, or a new file looks like a loaded file.
	ChangedFiles Kind = "changed-files"
	// TotalRow: the last row of a file has the sum of the rows above.
	TotalRow Kind = "total-row"
	// SecondCopy: a new file of an inbox has the content and the dates of another one, so an append would double its rows. Or an
	// append without --run-id has the files of the last load.
	SecondCopy Kind = "second-copy"
	// CutFile: a file or a pipe lacks the final line end that the earlier ones of its job had.
	CutFile Kind = "cut-file"
	// UnfinishedUpload: a run would remove the rows of a file that is still being uploaded, or lacks its marker.
	UnfinishedUpload Kind = "unfinished-upload"
	// NextPage: a run would remove rows, although each of its JSON files names a next page.
	NextPage Kind = "next-page"
)

// The answers to evidence that files would give a wrong result. Those with "always" last.
const (
	Load       = "load"
	AlwaysLoad = "always-load"
	Skip       = "skip"
	AlwaysSkip = "always-skip"
)

// Skips reports whether an answer leaves out what the evidence is about.
func Skips(answer string) bool { return answer == Skip || answer == AlwaysSkip }

// IsAboutEvidence reports whether questions of a kind come from evidence in files or in a store.
func (k Kind) IsAboutEvidence() bool {
	return k != ChangedFiles && fileKinds[k].answers != nil || storeKinds[k].answers != nil || policyKinds[k].answers != nil
}

var fileKinds = map[Kind]guard{
	ChangedFiles: {NextLoad, []answer{
		{name: "skip", effect: func(q Question) string {
			return "the next run counts " + q.files() + " as loaded, and adds no row from there"
		}},
		{name: "reload", effect: func(q Question) string {
			return "the next run loads " + q.files() + " again. The old rows stay, so an append doubles those that you have not deleted"
		}},
		{name: replaceRows, effect: func(q Question) string {
			return "the next run deletes the old rows of " + q.files() + ", and loads the new content"
		}},
	}},
	TotalRow: {NextLoad, []answer{
		{name: Skip, effect: says("the next run leaves out the last row of each file that ends with such a total")},
		{name: AlwaysSkip, lasts: true, effect: says("all later runs leave out the last row of each file, and refuse a file in which that is no total")},
		{name: Load, effect: says("the sum fits by chance, so the next run loads the last row")},
		{name: AlwaysLoad, lasts: true, effect: says("the files of this job have no totals, so all later runs load the last row")},
	}},
	SecondCopy: {NextLoad, []answer{
		{name: Skip, effect: func(q Question) string { return "the next run takes " + q.files() + " for a copy, and no run loads it" }},
		{name: AlwaysSkip, lasts: true, effect: says("all later runs leave out a new file that has the content and the dates of another one")},
		{name: Load, effect: func(q Question) string {
			return "the next run loads " + q.files() + ", so the target gets the same rows twice"
		}},
		{name: AlwaysLoad, lasts: true, effect: says("the senders of this job deliver equal files, so all later runs load each of them")},
	}},
	CutFile: {NextLoad, []answer{
		{name: Load, effect: func(q Question) string { return "the next run loads " + q.files() + " without a final line end" }},
		{name: AlwaysLoad, lasts: true, effect: says("the sender does not always end its last line, so no later run of this job asks about that")},
	}},
	UnfinishedUpload: {NextLoad, []answer{
		{name: Load, effect: says("the next run loads the finished files, and the target loses all rows that they lack")},
		{name: AlwaysLoad, lasts: true, effect: says("no later run of this job waits for an upload, and the target loses all rows that the finished files lack")},
	}},
	NextPage: {NextLoad, []answer{
		{name: Load, effect: says("the next run takes these pages for the whole table, and the target loses all other rows")},
		{name: AlwaysLoad, lasts: true, effect: says("this job wants only the first pages, so all later runs take them for the whole table")},
	}},
}
