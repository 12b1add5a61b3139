package elasticsearch

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/tidwall/gjson"
)

// The survey has up to four lines:
//
//	why the index cannot be read back, or nothing
//	the fields that get lists, as JSON
//	the word alias, if the run replaces the index behind an alias
//	the word numbered, if weft gives the documents their ids

const (
	surveyOfAlias   = "alias"
	surveyOfNumbers = "numbered"
)

// Survey implements plugins.TargetRecorder.
func (w *writer) Survey(ctx context.Context) (string, error) {
	survey, err := w.whyNotReadable(ctx)
	lines := []string{survey, "", "", ""}
	if w.lists != nil || w.switchesAlias {
		names, _ := json.Marshal(append([]string{}, w.lists...)) // they are texts
		lines[1] = string(names)
	}
	if w.switchesAlias {
		lines[2] = surveyOfAlias
	}
	if w.numbersDocuments {
		lines[3] = surveyOfNumbers
	}
	return strings.TrimRight(strings.Join(lines, "\n"), "\n"), err
}

// useSurvey takes the decisions of the plan.
func (w *writer) useSurvey() {
	lines := append(strings.Split(w.setup.Survey, "\n"), "", "", "")
	w.unreadable = lines[0]
	w.lists = textsOf(gjson.Parse(lines[1]))
	w.switchesAlias = lines[2] == surveyOfAlias
	w.numbersDocuments = lines[3] == surveyOfNumbers
}

func textsOf(list gjson.Result) (texts []string) {
	for _, item := range list.Array() {
		texts = append(texts, item.Str)
	}
	return texts
}
