package cli

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/weft-hadoop/weft/client/internal/accept"
	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

func newAcceptCommand(e *env) *cobra.Command {
	f := &acceptFlags{where: findFlags{FindOptions: runhandle.FindOptions{OrJob: true}}}
	cmd := &cobra.Command{
		Use:   "accept {RUN | JOB | SOURCE TARGET} [ANSWER]",
		Short: "Answer a refusal, so that the unchanged job goes on",
		Long: `Shows why a run was refused, and what each answer does to how many rows. On a terminal
it asks for your answer. Otherwise give the answer as the last argument. The name of
a job stands for its newest run.

On a machine that lacks the run, give the job file, or SOURCE and TARGET with the flags
of weft copy. weft then finds the question in the ledger of the target.

The ledger also keeps the answer, so the unchanged command or schedule goes on, on any
machine. If only the state folder can keep it, the command says so. The answer holds
for that table, column or day alone. A later danger, or a clearly greater one, is
refused again. weft loads shows who has answered.`,
		Example: `  weft accept orders-2026-03-01
  weft accept shop-2026-03-01 delete --table orders
  weft accept shop.json
  weft accept orders.csv dwh/orders overwrite`,
		GroupID: groupRun,
		Args:    args(cobra.MinimumNArgs(1)),
		RunE: func(cmd *cobra.Command, list []string) error {
			if err := oneArg(runName)(cmd, list[:1]); err != nil {
				return err
			}
			ctx := cmd.Context()
			asker, answer, err := e.findAsker(cmd, f, list)
			if err != nil {
				return err
			}
			if answer != "" {
				return e.accept(ctx, asker, nil, accept.Options{Answer: answer})
			}
			questions, err := asker.questions(ctx)
			if err != nil {
				return err
			}
			if terminal, ok := e.stdin.(*os.File); ok && term.IsTerminal(int(terminal.Fd())) && e.output == "text" && len(questions) > 0 {
				return e.askQuestions(ctx, asker, questions)
			}
			return e.print("the questions", map[string]any{"run_id": asker.runID(questions), "questions": questions},
				func() string { return questionsText(asker, questions) })
		},
	}
	f.where.add(cmd)
	addTableFlag(cmd, &f.where.table)
	cmd.Flags().StringVar(&f.runID, "run-id", "", "with a job file or locations, the `ID` of the run whose question you answer")
	cmd.Flags().StringArrayVarP(&f.copy.job.params, "param", "p", nil, "value of a variable, as name=value")
	f.copy.addCopyFlagsTo(cmd)
	return cmd
}

// acceptFlags are the flags of weft accept.
type acceptFlags struct {
	where findFlags
	copy  copyFlags
	runID string
}

// asker is a run with questions, or else a job whose ledgers have them.
type asker struct {
	env *operation.Env
	run *runhandle.Run
	job accept.OfJob
}

// findAsker returns who has asked, and the answer among the arguments; "" if there is none.
func (e *env) findAsker(cmd *cobra.Command, f *acceptFlags, list []string) (a asker, answer string, err error) {
	a.env = e.client
	if last := list[len(list)-1]; len(list) > 1 && question.IsAnswer(last) {
		answer, list = last, list[:len(list)-1]
	}
	file, statErr := os.Stat(list[0])
	isFile := statErr == nil && !file.IsDir() && strings.ContainsAny(list[0], "./")
	mayBeMistyped := len(list) == 2 && answer == "" && !strings.ContainsAny(list[1], "./:")
	if len(list) == 1 && !isFile || mayBeMistyped {
		a.run, err = e.find(cmd, list[0], &f.where)
		switch {
		case err == nil && f.runID != "":
			return a, "", usage(cmd, errors.New("--run-id needs a job file, or SOURCE and TARGET"))
		case err == nil && mayBeMistyped:
			return a, list[1], nil
		case !mayBeMistyped:
			return a, answer, withHintOfOtherMachine(err)
		}
	}
	if err := f.where.resolve(e, cmd); err != nil {
		return a, "", err
	}
	j, err := e.loadJobOrCopy(cmd, &f.copy, list, f.where.table)
	return asker{env: e.client, job: accept.OfJob{Job: j, On: cmp.Or(f.where.Backend, operation.Local), RunID: f.runID}}, answer, err
}

// withHintOfOtherMachine tells how to answer a run that this machine does not know. err may be nil.
func withHintOfOtherMachine(err error) error {
	if e, ok := errors.AsType[*apierror.Error](err); ok && (e.Code == string(errcode.UnknownApp) || e.Code == string(errcode.NoHadoopConf)) {
		way := remedy.Hint("for a run of another machine, call %s or %s", remedy.Command("accept", "FILE"), remedy.Command("accept", "SOURCE", "TARGET"))
		e.Hint, e.Advice = remedy.Join("; ", way, remedy.Of(e.Hint, e.Advice)).Fields()
	}
	return err
}

func (a asker) questions(ctx context.Context) ([]accept.Question, error) {
	if a.run != nil {
		return accept.Questions(ctx, a.run)
	}
	return a.job.Questions(ctx, a.env)
}

// answer answers one question, or all if only is nil.
func (a asker) answer(ctx context.Context, only *accept.Question, o accept.Options) ([]accept.Question, error) {
	switch {
	case a.run != nil && only != nil:
		a.run = a.run.WithTable(only.Selection())
	case only != nil:
		a.job.RunID = job.WithoutTableRuns(only.RunID)
		a.job.Job = a.job.Job.WithTable(only.Table)
	}
	if a.run != nil {
		return accept.Answer(ctx, a.run, o)
	}
	return a.job.Answer(ctx, a.env, o)
}

// runID returns the id of the run, or else of the one that has asked first; "" if none has.
func (a asker) runID(questions []accept.Question) string {
	if a.run != nil {
		return a.run.ID
	}
	if len(questions) == 0 {
		return ""
	}
	return job.WithoutTableRuns(questions[0].RunID)
}

func (e *env) accept(ctx context.Context, a asker, only *accept.Question, o accept.Options) error {
	answered, err := a.answer(ctx, only, o)
	if err != nil {
		return err
	}
	return e.print("the answer", map[string]any{"run_id": a.runID(answered), "answer": o.Answer, "questions": answered}, func() string {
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
func (e *env) askQuestions(ctx context.Context, a asker, questions []accept.Question) error {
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
		if err := e.accept(ctx, a, &q, accept.Options{Answer: answer, Seen: q.Seen()}); err != nil {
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

func questionsText(a asker, questions []accept.Question) string {
	switch {
	case len(questions) == 0 && a.run == nil:
		return "no ledger of job " + a.job.Job.Name + " has an open question\n"
	case len(questions) == 0:
		return "run " + a.run.ID + " has no question\n"
	}
	var text strings.Builder
	for _, q := range questions {
		text.WriteString(questionText(q))
		answer := "ANSWER"
		if len(q.Answers) == 1 {
			answer = q.Answers[0].Name
		}
		command := remedy.Accept.To(a.runID([]accept.Question{q}))
		if a.run == nil {
			command = command.Named(a.job.Job.Spec.AcceptArguments())
		}
		fmt.Fprintf(&text, "  to answer: %s %s", command, answer)
		if q.Table != "" {
			fmt.Fprintf(&text, " %s", remedy.Table.To(q.Table))
		}
		text.WriteString("\n")
	}
	return text.String()
}
