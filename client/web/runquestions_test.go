package web

import (
	"encoding/json"
	"net/url"
	"os"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/accept"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
)

// syncOverForeignRows returns a job whose target has a row of unknown origin.
func (s *apiShop) syncOverForeignRows() string {
	s.t.Helper()
	if _, err := s.target.Exec("CREATE TABLE owned (id INTEGER PRIMARY KEY, phone TEXT); INSERT INTO owned VALUES (9, 'x')"); err != nil {
		s.t.Fatal(err)
	}
	return s.build("source", "shop/people", "target", "dwh/owned", "mode", "sync")
}

func (s *apiShop) answerARefusal() {
	start := members("text", s.syncOverForeignRows(), "run_id", "asks", "backend", "local")
	s.call("POST /runs", start, 200)
	s.end("asks", "FAILED")
	wantJSON(s.t, s.call("GET /runs/asks/questions", "", 200), "questions.#.[kind,count,answers.0.name]", `[["foreign-rows",1,"take-over"]]`)
	s.call("POST /runs/asks/accept", members("answer", "delete"), 400, "take-over")
	s.call("POST /runs/asks/accept", members("answer", "take-over"), 200)
	s.call("POST /runs", start, 200)
	s.end("asks", "SUCCEEDED")
}

func TestRunPageOffersTheAnswers(t *testing.T) {
	s := newAPIShop(t)
	text := s.syncOverForeignRows()
	run := s.startByPage("people.json", text)
	questions, err := accept.Questions(t.Context(), run.Run)
	if len(questions) != 1 {
		t.Fatalf("the questions are %v: %v", questions, err)
	}
	seen := questions[0].Seen()
	s.get(run.Link("")).want(200, "Your decision", "Rows: 1", `value="take-over"`, seen)
	s.post(run.Link("/accept"), url.Values{"answer": {"take-over"}, "seen": {"other"}}).want(400, "asked something else")
	s.post(run.Link("/accept"), url.Values{"answer": {"take-over"}, "seen": {seen}}).want(200, "The answer is stored")
	next := s.startByPage("people.json", text)
	if result, err := next.Wait(t.Context(), runhandle.WaitOptions{}); err != nil || result.State != job.StateSucceeded {
		t.Fatalf("the next run has %+v: %v", result, err)
	}
	s.get(next.Link("")).want(200).lacks("Your decision")
	s.wantTarget("SELECT max(id) FROM owned", "2")
}

func TestEachQuestionHasItsTexts(t *testing.T) {
	var texts map[string][2]string
	file, err := os.ReadFile("texts/questions.json")
	if err == nil {
		err = json.Unmarshal(file, &texts)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, kind := range question.Kinds() {
		keys := []string{"question." + string(kind), "question.count." + kind.Unit()}
		for _, a := range kind.About("").Asked().Answers {
			keys = append(keys, "answer."+string(kind)+"."+a.Name)
		}
		for _, key := range keys {
			if texts[key][1] == "" {
				t.Errorf("the text %s is missing", key)
			}
		}
	}
}

func TestRunPageOffersTheAnswerToARefusedStart(t *testing.T) {
	s := newAPIShop(t)
	start := func(target string) string {
		return members("text", s.build("source", "shop/people", "target", target, "mode", "replace"), "run_id", "day", "backend", "local")
	}
	s.call("POST /runs", start("dwh/copy"), 200)
	s.end("day", "SUCCEEDED")
	s.call("POST /runs", start("dwh/other"), 409, "the job has changed")
	s.get("/runs/day").want(200, "Your decision", `value="restart"`)
	s.post("/runs/day/accept", url.Values{"answer": {"restart"}}).want(200, "only for runs with this state folder")
	s.get("/runs/day").want(200).lacks("Your decision")
}
