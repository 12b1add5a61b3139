package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/weft-hadoop/weft/client/internal/dataxweb"
	"github.com/weft-hadoop/weft/client/internal/look"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

func newImportCommand(e *env) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "import",
		Short:   "Import the jobs and schedules of DataX-Web",
		Long:    "Writes job files, connections and schedules for the jobs that another tool keeps in its database.",
		Example: "  weft import datax-web mysql://datax@db1/dataxweb jobs --zone Asia/Shanghai",
		GroupID: groupJob,
		Args:    args(cobra.NoArgs),
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newImportDataXWebCommand(e))
	return cmd
}

// dataXWebFlags are the flags of `weft import datax-web`.
type dataXWebFlags struct{ keyFile, zone, databaseZone string }

// shippedZone is the serverTimezone in the JDBC URL with which DataX-Web is shipped.
const shippedZone = "Asia/Shanghai"

func newImportDataXWebCommand(e *env) *cobra.Command {
	var f dataXWebFlags
	cmd := &cobra.Command{
		Use:   "datax-web DATABASE FOLDER",
		Short: "Import the jobs, connections and schedules of DataX-Web",
		Long: `Reads the MySQL database of DataX-Web, given as a URL or a named connection, and changes
nothing there. Writes a job file with a paused schedule for each job into FOLDER, and adds the
connections to ~/.weft/site.json. The report names each job that needs a person.

Call it again after you have stopped the jobs in DataX-Web. That updates the positions of the
increments. A file that you have edited keeps your changes.`,
		Example: `  weft import datax-web mysql://datax@db1/dataxweb jobs --zone Asia/Shanghai
  weft import datax-web dataxweb jobs --zone UTC --database-zone Asia/Shanghai --key-file aes.key -o json`,
		Args: args(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, list []string) error {
			o, err := f.options(list[1])
			if err != nil {
				return usage(cmd, err)
			}
			database, err := dataxweb.Read(cmd.Context(), e.queryOf(list[0]))
			if err != nil {
				return err
			}
			if database.NeedsKey() {
				if o.Key, err = e.readAESKey(cmd.Context(), f.keyFile); err != nil {
					return usage(cmd, err)
				}
			}
			o.Client = e.client
			report, err := dataxweb.Import(cmd.Context(), database, o)
			if err == nil {
				err = recordCommand(team.Folder{Jobs: o.Folder}, "import datax-web", phrase.Plural(len(report.Jobs), "job"))
			}
			if err != nil {
				return err
			}
			if e.output != "text" {
				return e.printObject(report)
			}
			if _, err := io.WriteString(e.stdout, importText(report, e.mask.Text)); err != nil {
				return fmt.Errorf("print report: %w", err)
			}
			return nil
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.zone, "zone", "", "the time `ZONE` of the machines of DataX-Web, such as Asia/Shanghai")
	flags.StringVar(&f.databaseZone, "database-zone", "", "the `ZONE` in serverTimezone of its JDBC URL; needed unless both are "+shippedZone)
	flags.StringVar(&f.keyFile, "key-file", "", "a `FILE` with its datasource.aes.key, or - for standard input; on a terminal weft asks for it")
	return cmd
}

func (f *dataXWebFlags) options(folder string) (o dataxweb.Options, err error) {
	if f.databaseZone == "" && f.zone == shippedZone {
		f.databaseZone = shippedZone
	}
	if o.Zone, err = namedZone("--zone", f.zone, "the time zone of the machines of DataX-Web"); err != nil {
		return o, err
	}
	if o.DatabaseZone, err = namedZone("--database-zone", f.databaseZone, "serverTimezone in the application.yml of datax-admin"); err != nil {
		return o, err
	}
	o.Now = time.Now().Truncate(time.Second)
	o.Folder, err = filepath.Abs(folder)
	return o, err
}

func namedZone(flag, name, meaning string) (*time.Location, error) {
	zone, err := time.LoadLocation(name)
	if err != nil || name == "" || name == "Local" {
		return nil, fmt.Errorf("%s must name %s, such as %s", flag, meaning, shippedZone)
	}
	return zone, nil
}

// queryOf returns a function that asks a database. It asks the user for the password only once.
func (e *env) queryOf(location string) dataxweb.Query {
	var secrets map[string]string
	return func(ctx context.Context, sql string) (*look.Head, error) {
		source, err := look.New(ctx, e.client, look.Options{Source: location, Query: sql})
		if err != nil {
			return nil, err
		}
		if secrets == nil {
			if secrets, err = e.askPasswords(ctx, source.Passwords); err != nil {
				return nil, err
			}
		}
		source.Secrets = secrets
		return source.Head(ctx, dataxweb.PageRows)
	}
}

// readAESKey takes the key from a file, standard input or the terminal. Other users could see it on the command line.
func (e *env) readAESKey(ctx context.Context, file string) (string, error) {
	var data []byte
	var err error
	switch terminal, ok := e.stdin.(*os.File); {
	case file == "" && ok && term.IsTerminal(int(terminal.Fd())):
		return e.askPassword(ctx, terminal, "the logins of DataX-Web (its datasource.aes.key)")
	case file == "":
		return "", errors.New("the logins are encrypted: put datasource.aes.key from the application.yml of datax-admin into a file, and add --key-file")
	case file == "-":
		data, err = io.ReadAll(e.stdin)
	default:
		data, err = os.ReadFile(file)
	}
	if err != nil { // the message must not repeat a key that was given in place of the file
		return "", fmt.Errorf("--key-file cannot be read: %w", cmp.Or(errors.Unwrap(err), err))
	}
	key := strings.TrimSpace(string(data))
	e.hide(key)
	return key, nil
}

// importText passes through mask what may come from DataX-Web. A mask in a fixed sentence would tell the password to its reader.
func importText(r *dataxweb.Report, mask func(string) string) string {
	var b strings.Builder
	outcomes := map[dataxweb.Outcome]int{}
	var blocked, active, missed int
	for _, j := range r.Jobs {
		outcomes[j.Outcome]++
		missed += j.MissedRuns
		if j.IsActive {
			active++
		}
		if len(j.NeedsPerson) > 0 {
			blocked++
			writeImportedJob(&b, "PERSON", j, mask, nil)
		}
	}
	for _, j := range r.Jobs {
		var reasons []string
		switch j.Outcome {
		case dataxweb.Kept:
			reasons = append(reasons, "you have edited its file, so weft has updated only its position")
		case dataxweb.Removed:
			reasons = append(reasons, "you have removed or renamed its file, so weft has not written it again")
		}
		if j.MissedRuns > 1 {
			reasons = append(reasons, fmt.Sprintf(`Continue starts %d runs, one for each missed time. A later "loadedUntil" leaves some out`, j.MissedRuns))
		}
		if len(j.NeedsPerson) == 0 && len(j.Advice)+len(reasons) > 0 {
			writeImportedJob(&b, "NOTE", j, mask, reasons)
		}
	}
	var counts []string
	for _, outcome := range []dataxweb.Outcome{dataxweb.Written, dataxweb.Updated, dataxweb.Unchanged, dataxweb.Kept, dataxweb.Removed, dataxweb.Skipped} {
		if n := outcomes[outcome]; n > 0 {
			counts = append(counts, fmt.Sprintf("%d %s", n, outcome))
		}
	}
	fmt.Fprintf(&b, "jobs         %d in all, %d for a person\n", len(r.Jobs), blocked)
	fmt.Fprintf(&b, "files        %s\n", cmp.Or(strings.Join(counts, ", "), "none"))
	fmt.Fprintf(&b, "connections  %d; weft connections test logs in to each\n", len(r.Connections))
	fmt.Fprintf(&b, "runs         Continue would now start %s for missed times\n", phrase.Plural(missed, "run"))
	if blocked > 0 {
		b.WriteString("drafts       complete each file that ends with .draft, and remove that ending\n")
	}
	if active > 0 {
		fmt.Fprintf(&b, "next         DataX-Web still starts or runs %s. Stop them there, and import again before you continue the\n"+
			"             schedules. Until then, the server refuses each of them that could double rows\n", phrase.Plural(active, "job"))
	} else {
		b.WriteString("next         continue the paused schedules on the first page of weft ui --listen\n")
	}
	return b.String()
}

func writeImportedJob(b *strings.Builder, grade string, j dataxweb.Job, mask func(string) string, fixed []string) {
	fmt.Fprintf(b, "%-6s  job %d  %s\n", grade, j.ID, mask(oneLine(cmp.Or(j.File, j.Title))))
	for _, reason := range slices.Concat(j.NeedsPerson, j.Advice) {
		fmt.Fprintf(b, "        %s\n", mask(oneLine(reason)))
	}
	for _, sentence := range fixed {
		fmt.Fprintf(b, "        %s\n", sentence)
	}
}
