package cli

import (
	"bufio"
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/weft-hadoop/weft/client/internal/retirement"
	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/migrate/retire"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

func newRetireCommand(e *env) *cobra.Command {
	var where findFlags
	var isConfirmed bool
	f := new(copyFlags)
	cmd := &cobra.Command{
		Use:   "retire {NAME | JOB | SOURCE TARGET}",
		Short: "List what a job has left, and remove it; the rows stay",
		Long: `Lists all that a job has left: its schedule, its replication slot, its records and staging
tables in the target, its positions and its runs. On a terminal it then asks whether to
remove them. With --yes it does so at once. It kills an active run of the job.

The rows and tables of the target stay. A later sync into them needs --take-over.

Give the name of the job, as weft list shows it. If other jobs have that name, its runs
were cleaned or a password has changed, give the job file, or SOURCE and TARGET of the sync.`,
		Example: `  weft retire shop-to-postgresql
  weft retire shop.json --yes
  weft retire shop dwh`,
		GroupID: groupJob,
		Args:    args(cobra.RangeArgs(1, 2)),
		RunE: func(cmd *cobra.Command, list []string) error {
			if err := where.resolve(e, cmd); err != nil {
				return err
			}
			o := retirement.Options{Name: list[0], Backend: where.Backend, Staging: where.Staging, Remove: isConfirmed}
			if info, err := os.Stat(list[0]); len(list) == 2 || err == nil && info.Mode().IsRegular() {
				if len(list) == 1 {
					e.addScheduledValues(cmd.Context(), list[0], &f.job)
				}
				jobs, err := e.loadSyncJobs(cmd, f, list)
				if err != nil {
					return err
				}
				o.Job = jobs[0]
			}
			return e.retire(cmd.Context(), o)
		},
	}
	f.addJobFlags(new(cobra.Command))
	for _, name := range targetFlags {
		cmd.Flags().AddFlag(f.ofJob.Lookup(name))
	}
	cmd.Flags().StringSliceVar(&f.By, "by", nil, "the `WAY` of the sync, such as log")
	cmd.Flags().StringArrayVarP(&f.job.params, "param", "p", nil, "value of a variable, as name=value")
	cmd.Flags().BoolVar(&isConfirmed, "yes", false, "remove what is listed, without a question")
	where.add(cmd)
	return cmd
}

// addScheduledValues lets a job file load as its installed schedule loads it. A value of -p goes first.
func (e *env) addScheduledValues(ctx context.Context, file string, f *jobFlags) {
	o, _ := schedules.InstalledOptions(ctx, e.client, file) // Retire reports a schedule that cannot be read
	given, _ := jobfile.ParseParams(f.params)               // the load reports a mistake
	f.dialect, f.load.Params = string(o.Dialect), maps.Clone(o.Params)
	for name := range given {
		delete(f.load.Params, name)
	}
}

func (e *env) retire(ctx context.Context, o retirement.Options) error {
	report, err := retirement.Retire(ctx, e.client, o)
	if err != nil {
		return err
	}
	if err := e.print("what the job has left", report, func() string { return retirementText(report) }); err != nil {
		return err
	}
	hasWork := slices.ContainsFunc(report.Items, func(item retire.Item) bool { return item.Stays == "" })
	switch {
	case report.DryRun && hasWork && e.output == "text" && e.confirms(ctx, "Retire job "+oneLine(report.Job)+", and remove this? [y/N] "):
		o.Remove = true
		return e.retire(ctx, o)
	case report.DryRun && hasWork:
		e.say("nothing was changed; --yes retires the job\n")
	}
	if len(report.Problems) > 0 {
		return reportedExit(errcode.ExitFailed)
	}
	return nil
}

// confirms asks a question on the terminal. Without a terminal the answer is no.
func (e *env) confirms(ctx context.Context, question string) bool {
	terminal, ok := e.stdin.(*os.File)
	if !ok || !term.IsTerminal(int(terminal.Fd())) {
		return false
	}
	e.say(question)
	answers := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(terminal).ReadString('\n') // the end of the input is a no
		answers <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case answer := <-answers:
		return answer == "y" || answer == "yes"
	case <-ctx.Done():
		return false
	}
}

func retirementText(r *retirement.Report) string {
	var b strings.Builder
	if len(r.Items) == 0 {
		fmt.Fprintf(&b, "job %s has left nothing\n", oneLine(r.Job))
	} else {
		verb := "removed"
		if r.DryRun {
			verb = "to remove"
		}
		writeRows(&b, []string{"WHERE", "WHAT", "NAME", "STATE"}, shortenLeftovers(r.Items), 0, func(item retire.Item) []string {
			if item.Stays != "" {
				return []string{item.Where, item.What, item.Name, "stays: " + item.Stays}
			}
			return []string{item.Where, item.What, item.Name, verb}
		}, "")
	}
	for _, problem := range r.Problems {
		fmt.Fprintf(&b, "failed  %s\n", oneLine(problem))
	}
	if !r.DryRun && len(r.Problems) == 0 {
		fmt.Fprintf(&b, "job %s is retired; the rows of its target stay\n", oneLine(r.Job))
	}
	return b.String()
}

// shortenLeftovers keeps the first items of each kind, and counts the others.
func shortenLeftovers(items []retire.Item) (shown []retire.Item) {
	kindOf := func(item retire.Item) retire.Item {
		item.Name = ""
		return item
	}
	total, seen := map[retire.Item]int{}, map[retire.Item]int{}
	for _, item := range items {
		total[kindOf(item)]++
	}
	for _, item := range items {
		kind := kindOf(item)
		switch seen[kind]++; {
		case seen[kind] <= shownNames:
			shown = append(shown, item)
		case seen[kind] == shownNames+1:
			item.Name = "... and " + phrase.Plural(total[kind]-shownNames, "other") + "; -o json has all"
			shown = append(shown, item)
		}
	}
	return shown
}
