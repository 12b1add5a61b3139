package filesource

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Evidence is a sign that files would give a wrong result. A reader only reports it. The engine refuses the run, and asks.
type Evidence struct {
	Kind question.Kind
	// Files are the paths of the files that show it.
	Files []string
	// Refusal describes the first of them.
	Refusal error
	// LacksRows says that the rows are right, but not all. That harms only a run that removes the other rows of its target.
	LacksRows bool
}

// Witness is a reader that looks for Evidence while it describes and splits its source.
type Witness interface {
	// UseAnswers gives the reader the answers of a person, before Describe. The function returns "" for an open question.
	// What an answer changes becomes part of plugins.Inferrer.Inferred, so the readers of the plan need no answers.
	UseAnswers(answerTo func(question.Kind) string)
	// WatchFolders says that a rule has merged the files of the job. An upload beside them may then be one of them.
	WatchFolders()
	// Evidence returns what the reader has found so far, also if it is answered. It does no I/O.
	Evidence() []Evidence
}

var _ Witness = (*Source)(nil)

// UseAnswers implements Witness.
func (s *Source) UseAnswers(answerTo func(question.Kind) string) { s.answerTo = answerTo }

// WatchFolders implements Witness.
func (s *Source) WatchFolders() { s.watchesFolders = true }

// AnswerTo returns the answer of a person; "" if there is none.
func (s *Source) AnswerTo(kind question.Kind) string {
	if s.answerTo == nil {
		return ""
	}
	return s.answerTo(kind)
}

// Report notes the evidence of one file. e has no Files.
func (s *Source) Report(path string, e Evidence) {
	at := slices.IndexFunc(s.evidence, func(known Evidence) bool { return known.Kind == e.Kind })
	if at < 0 {
		at, s.evidence = len(s.evidence), append(s.evidence, e)
	}
	if known := &s.evidence[at]; !slices.Contains(known.Files, path) {
		known.Files = append(known.Files, path)
	}
}

// Evidence implements Witness. The unfinished uploads are those of the last search.
func (s *Source) Evidence() []Evidence {
	awaited := slices.Concat(s.awaited, s.unmarked)
	if len(awaited) == 0 {
		return s.evidence
	}
	what := "is an unfinished upload"
	if len(s.awaited) == 0 {
		what = "has no marker yet"
	}
	refusal := Fatal(plugins.ReasonChanged, "", remedy.Hint("%s; repeat the command when the sender has finished, or remove that file", remedy.NothingChanged),
		fmt.Errorf("%s %s, so the target would lose the rows of that file", awaited[0], what))
	return append(slices.Clip(s.evidence), Evidence{Kind: question.UnfinishedUpload, Files: awaited, Refusal: refusal, LacksRows: true})
}
