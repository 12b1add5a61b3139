package cli

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/weft-hadoop/weft/client/internal/accept"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

func newAcceptCommand(e *env) *cobra.Command {
	where := findFlags{FindOptions: runhandle.FindOptions{OrJob: true}}
	cmd := &cobra.Command{
		Use:   "accept RUN|JOB [ANSWER]",
		Short: "Answer a refusal, so that the unchanged job goes on",
		Long: `Shows why a run was refused, and what each answer does to how many rows. On a terminal
it asks for your answer. Otherwise give the answer as the second argument. The name of
a job stands for its newest run.

The ledger of the target keeps the answer, so the unchanged command or schedule goes on,
on any machine. If only the state folder can keep it, the command says so. The answer
holds for that table, column or day alone. A later danger, or a clearly greater one, is
refused again. weft loads shows who has answered.`,
		Example: `  weft accept orders-2026-03-01
  weft accept shop-2026-03-01 delete --table orders
  weft accept shop-to-postgresql`,
		GroupID: groupRun,
		Args:    args(cobra.RangeArgs(1, 2)),
		RunE: func(cmd *cobra.Command, list []string) error {
			if err := oneArg(runName)(cmd, list[:1]); err != nil {
				return err
			}
			ctx := cmd.Context()
			run, err := e.find(cmd, list[0], &where)
			if err != nil {
				return err
			}
			if len(list) == 2 {
				return e.accept(ctx, run, accept.Options{Answer: list[1]})
			}
			questions, err := accept.Questions(ctx, run)
			if err != nil {
				return err
			}
			if terminal, ok := e.stdin.(*os.File); ok && term.IsTerminal(int(terminal.Fd())) && e.output == "text" && len(questions) > 0 {
				return e.askQuestions(ctx, run, questions)
			}
			return e.print("the questions", map[string]any{"run_id": run.ID, "questions": questions},
				func() string { return questionsText(run.ID, questions) })
		},
	}
	where.add(cmd)
	addTableFlag(cmd, &where.table)
	return cmd
}

func (e *env) accept(ctx context.Context, run *runhandle.Run, o accept.Options) error {
	answered, err := accept.Answer(ctx, run, o)
	if err != nil {
		return err
	}
	return e.print("the answer", map[string]any{"run_id": run.ID, "answer": o.Answer, "questions": answered}, func() string {
		var text strings.Builder
		for _, q := range answered {
			fmt.Fprintf(&text, "accepted: %s%s\n", tablePrefix(q), q.EffectOf(q.Current(o.Answer)))
		}
		if slices.ContainsFunc(answered, func(q accept.Question) bool { return q.IsLocal }) {
			text.WriteString("the answer holds only for runs with this state folder\n")
		}
		return text.String()
	})
}

// askQuestions reads the answers from the terminal. An empty line leaves a question open.
func (e *env) askQuestions(ctx context.Context, run *runhandle.Run, questions []accept.Question) error {
	lines := bufio.NewScanner(e.stdin)
	for _, q := range questions {
		fmt.Fprint(e.stderr, questionText(q))
		answer, err := e.readAnswer(ctx, lines, q)
		if err != nil {
			return err
		}
		if answer == "" {
			continue
		}
		if err := e.accept(ctx, run.WithTable(q.Selection()), accept.Options{Answer: answer, Seen: q.Seen()}); err != nil {
			return err
		}
	}
	return nil
}

// readAnswer asks until it has got an answer, an empty line or the end of the input.
func (e *env) readAnswer(ctx context.Context, lines *bufio.Scanner, q accept.Question) (string, error) {
	for {
		fmt.Fprint(e.stderr, "Type an answer, or press Enter to change nothing: ")
		hasLine := make(chan bool, 1)
		go func() { hasLine <- lines.Scan() }() // a signal does not end the read
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case ok := <-hasLine:
			if !ok {
				return "", lines.Err()
			}
		}
		if answer := strings.TrimSpace(lines.Text()); answer == "" || q.Offers(answer) {
			return answer, nil
		}
	}
}

func tablePrefix(q accept.Question) string {
	if q.Table == "" {
		return ""
	}
	return "table " + q.Table + ": "
}

func questionText(q accept.Question) string {
	text := tablePrefix(q) + oneLine(q.Cause) + "\n"
	for _, a := range q.Answers {
		text += "  " + a.Name + ": " + a.Effect + "\n"
	}
	return text
}

func questionsText(run string, questions []accept.Question) string {
	if len(questions) == 0 {
		return "run " + run + " has no question\n"
	}
	var text strings.Builder
	for _, q := range questions {
		text.WriteString(questionText(q))
		answer := "ANSWER"
		if len(q.Answers) == 1 {
			answer = q.Answers[0].Name
		}
		fmt.Fprintf(&text, "  to answer: %s %s", remedy.Accept.To(run), answer)
		if q.Table != "" {
			fmt.Fprintf(&text, " %s", remedy.Table.To(q.Table))
		}
		text.WriteString("\n")
	}
	return text.String()
}
