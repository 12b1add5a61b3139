package checkpoint

import "context"

const answersName = "answers.json"

// Answers says which questions of a result a person has answered. It is only for display: runs take answers from the ledger.
type Answers struct {
	// Result is a digest of that result. A later try asks anew.
	Result string `json:"result"`
	// ByRun has the name of each answer, by the id of the run or of the table that has asked.
	ByRun map[string]string `json:"by_run"`
}

// PutAnswers replaces the stored ones.
func (f Folder) PutAnswers(ctx context.Context, a *Answers) error { return f.put(ctx, answersName, a) }

// Answers returns fs.ErrNotExist if nobody has answered.
func (f Folder) Answers(ctx context.Context) (*Answers, error) {
	return get[Answers](ctx, f, answersName)
}
