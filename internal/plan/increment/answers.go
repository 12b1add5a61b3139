package increment

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/plugins"
)

// proposal is a refusal that a person can answer by setting the position.
type proposal struct {
	error
	// location is where the job would continue, and restart where it would read lost rows again. found is the fingerprint
	// of the positions.
	location, restart, found string
	// leavesRows says that a restart would double the rows that the target still has.
	leavesRows bool
}

func (p *proposal) Unwrap() error { return p.error }

// propose marks a refusal with a question whose answer lets the job continue after a location.
func (s *search) propose(kind question.Kind, location string, refusal error) error {
	return kind.About("", location, s.Location).Mark(&proposal{error: refusal, location: location, found: s.found})
}

// questionOfLateRows names the newest run, and not its location, which a transform may hide.
func (start *StartPoint) questionOfLateRows() question.Question {
	newest := ""
	if len(start.History) > 0 {
		newest = start.History[len(start.History)-1].ID()
	}
	return question.LateRows.About("", newest)
}

// Answer sets the position as a person has chosen. It searches again, and fails unless the job still has that question.
func Answer(ctx context.Context, o Options, choice question.Choice) error {
	start, err := FindStart(ctx, o)
	if err != nil && plugins.ReasonOf(err) != plugins.ReasonPosition {
		return err
	}
	asked := question.Of(err)
	p, _ := errors.AsType[*proposal](err)
	if err == nil && start != nil { // only a plan counts the late rows
		asked, p = new(start.questionOfLateRows()), &proposal{location: start.Location, found: start.found}
	}
	if p == nil || asked == nil || !choice.Covers(*asked) {
		return fault.Fatal(plugins.ReasonPosition, "run the job again", "the position or the target has changed since the question")
	}
	if choice.Answer == question.Restart || choice.Answer == question.Reload {
		if p.leavesRows {
			return fault.Fatal(plugins.ReasonPosition, "delete them, and answer again", "the target still has some rows, which the next run would double")
		}
		p.location = p.restart
	}
	_, _, err = setPosition(ctx, o, p.location, &p.found)
	return err
}
