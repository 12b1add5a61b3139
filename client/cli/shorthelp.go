package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// -h shows what fits on one screen. --help and weft help show everything.

const (
	shortHelpWidth    = 100
	shortHelpExamples = 3
)

// firstCommands are the commands that a new user needs, in the order in which weft -h lists them.
const firstCommands = "ls head copy sync diff run submit status resume accept ui"

// mainFlags has the flags that -h shows, for the commands that have many. Any other command shows all but the overrides.
var mainFlags = map[string]string{
	"copy":     "table exclude where query columns rename mask append replace upsert key incremental new-files with partition format delimiter sheet flatten error-limit dry-run save submit",
	"sync":     "table exclude where columns rename mask key by every deletes with partition delimiter sheet error-limit dry-run save submit",
	"diff":     "table exclude where key rows all wait",
	"cutover":  "dry-run prepare data-only reverse table exclude missing-sql",
	"run":      "param run-id logical-date planned-time from until fail-on-empty state-dir",
	"submit":   "param run-id logical-date planned-time from until cluster detach fail-on-empty",
	"resume":   "error-limit new-password from-scratch table memory detach state-dir",
	"head":     "limit where columns query full sheet delimiter encoding no-header skip-rows",
	"describe": "query sheet delimiter encoding no-header skip-rows",
	"ui":       "port read-only state-dir listen url tls-cert tls-key ldap",
	"sqoop":    "run-id local dry-run save setting",
	"datax":    "params run-id cluster state-dir",
	"flinkx":   "run-id cluster state-dir",
}

// shortUsages let each main flag of copy and sync fit on one line.
var shortUsages = map[string]string{
	"table":       "take only these `TABLES`: names or patterns, with commas",
	"where":       "take only the rows for which this SQL `CONDITION` is true",
	"query":       "copy the result of this `SELECT`",
	"columns":     "take only these `COLUMNS`, in this order",
	"rename":      "rename columns, each as `OLD=NEW`",
	"mask":        "hide the values of these `COLUMNS`, each as COLUMN or TABLE.COLUMN",
	"key":         "the `COLUMNS` that identify a row (default: the primary key)",
	"incremental": "copy only new rows, found by this growing `COLUMN`",
	"new-files":   "load only the files that are not loaded yet",
	"by":          "the `WAY` to find changes: compare (default), log (CDC) or a column",
	"every":       "repeat the sync at this `INTERVAL`, such as 15m",
	"deletes":     "the `WAY` for deletes: apply (default), mark (soft delete) or keep",
	"with":        "also copy `PARTS`: indexes, foreignKeys, defaults, identity or all",
	"partition":   "partition `KEYS` of the target, such as dt=2026-03-01 or a column",
	"format":      "write this `FORMAT`: csv, tsv, json, jsonl, xlsx, avro, orc, parquet",
	"delimiter":   "the `TEXT` between the fields of CSV, such as ';' or '\\t'",
	"flatten":     "make a column of each key of nested JSON objects",
	"error-limit": "tolerate up to `N` dirty rows in each table, or N% (default: none)",
	"save":        "write the job to this `FILE` (.json or .yaml) instead of running it",
}

// overrides lift a refusal. weft accept has replaced them, so only --help shows them.
const overrides = "accept-changed accept-deleted allow-mass-delete allow-older give-up replace-old-day take-over"

// shortTexts replace the first paragraph of Long where that does not stand alone.
var shortTexts = map[string]string{
	"copy": `Copies a database, a table or files, and creates the tables that are missing. SOURCE and TARGET are
URLs, local paths, or names of connections. weft help locations lists the URLs of each system.
If the target has rows, say what happens to them: --append, --replace or --upsert.`,
	"sqoop": `Runs a command of Sqoop 1.4 with the options of Sqoop: import, import-all-tables, export, job, eval
and others. The job runs on the cluster if the site has one, and otherwise in this process.`,
}

// withShortHelp gives -h its own text in all commands. line is the command line.
func withShortHelp(root *cobra.Command, line []string) {
	if len(line) > 0 && (!slices.Contains(line, "-h") || slices.Contains(line, "--help")) {
		return
	}
	var set func(*cobra.Command)
	set = func(cmd *cobra.Command) {
		cmd.SetHelpFunc(func(cmd *cobra.Command, _ []string) { cmd.Print(shortHelp(cmd)) })
		for _, below := range cmd.Commands() {
			set(below)
		}
	}
	set(root)
}

func shortHelp(cmd *cobra.Command) string {
	name := strings.TrimPrefix(cmd.CommandPath(), cmd.Root().Name()+" ")
	about, _, _ := strings.Cut(cmp.Or(shortTexts[name], cmd.Long, cmd.Short+"."), "\n\n")
	parts := []string{about + "\n"}
	add := func(title, lines string) {
		if lines != "" {
			parts = append(parts, title+":\n"+strings.TrimRight(lines, "\n")+"\n")
		}
	}
	examples := strings.Split(cmd.Example, "\n")
	examples = examples[:min(len(examples), shortHelpExamples)]
	if !cmd.HasParent() {
		first, others := commandsOfRoot(cmd)
		add("First commands", first)
		add("Examples", strings.Join(examples, "\n"))
		add("Further commands", others)
		return strings.Join(append(parts, "weft COMMAND -h explains one command. weft --help describes all, and lists the exit codes.\n"), "\n")
	}
	add("Usage", "  "+cmd.UseLine())
	add("Examples", strings.Join(examples, "\n"))
	add("Commands", commandLines(slices.DeleteFunc(slices.Clone(cmd.Commands()), func(c *cobra.Command) bool { return !c.IsAvailableCommand() })))
	add("Flags", withPlainSwitches(shortFlags(cmd, name)).FlagUsagesWrapped(shortHelpWidth))
	return strings.Join(append(parts, cmd.CommandPath()+" --help shows the details, all flags and the exit codes.\n"), "\n")
}

// commandsOfRoot returns a line for each of the firstCommands, and only the names of the others.
func commandsOfRoot(root *cobra.Command) (first, others string) {
	order := strings.Fields(firstCommands)
	chosen := make([]*cobra.Command, len(order))
	line := " "
	for _, cmd := range root.Commands() {
		if i := slices.Index(order, cmd.Name()); i >= 0 {
			chosen[i] = cmd
		} else if cmd.IsAvailableCommand() {
			if len(line)+len(cmd.Name()) >= shortHelpWidth {
				others, line = others+line+"\n", " "
			}
			line += " " + cmd.Name()
		}
	}
	return commandLines(chosen), others + line
}

func commandLines(commands []*cobra.Command) string {
	var b strings.Builder
	for _, cmd := range commands {
		fmt.Fprintf(&b, "  %-10s %s\n", cmd.Name(), cmd.Short)
	}
	return b.String()
}

func shortFlags(cmd *cobra.Command, name string) *pflag.FlagSet {
	all, shown := cmd.LocalFlags(), pflag.NewFlagSet(name, pflag.ContinueOnError)
	shown.SortFlags = false
	for flag := range strings.FieldsSeq(mainFlags[name]) {
		short := *all.Lookup(flag)
		if name == "copy" || name == "sync" {
			short.Usage = cmp.Or(shortUsages[flag], short.Usage)
		}
		shown.AddFlag(&short)
	}
	if mainFlags[name] == "" {
		all.VisitAll(func(flag *pflag.Flag) {
			if flag.Name != "help" && !slices.Contains(strings.Fields(overrides), flag.Name) {
				shown.AddFlag(flag)
			}
		})
	}
	return shown
}
