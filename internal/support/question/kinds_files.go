package question

// The kinds of questions about the files and the values that a job reads.
const (
	ChangedFiles Kind = "changed-files"
)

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
}
