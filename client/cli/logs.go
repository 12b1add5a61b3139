package cli

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/backend/yarn/containerlog"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// How weft waits for log aggregation.
const (
	aggregationWait  = 30 * time.Second
	aggregationPause = 300 * time.Millisecond
)

// logsFlags are the flags of `weft logs`.
type logsFlags struct {
	logFilter
	wait time.Duration
}

func newLogsCommand(e *env) *cobra.Command {
	var f logsFlags
	cmd := &cobra.Command{
		Use:   "logs RUN|APPLICATION",
		Short: "Print the logs of a run's containers",
		Long: `Prints the logs of a run's containers: of an active run from the NodeManagers, of one
that has ended from YARN's log aggregation. Aggregation takes a moment after the end;
--wait limits how long weft waits for it.

--failed prints only logs with an error, and of these only the end. Secrets of the run
are masked if you may read its run folder.`,
		Example: "  weft logs orders-2026-03-01 --failed\n  weft logs application_1741000000000_0042 --grep 'split 7'",
		GroupID: groupRun,
		Args:    oneArg(runName),
		RunE: func(cmd *cobra.Command, list []string) error {
			if e.output == "json" {
				return errcode.New(errcode.Usage, "-o json", errors.New("logs are text"))
			}
			if f.wait < 0 {
				return errcode.New(errcode.Usage, "--wait "+f.wait.String(), errors.New("want a duration of 0 or more"))
			}
			return e.withCluster(cmd.Context(), func(ctx context.Context, s *session) error {
				return s.logs(ctx, list[0], &f)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.container, "container", "", "only this container")
	flags.BoolVar(&f.failed, "failed", false, "only logs with an error, and of these the end")
	flags.StringVar(&f.grep, "grep", "", "only lines that contain this text")
	flags.BoolVar(&f.everything, "all", false, "also print the files that YARN puts beside the logs")
	flags.DurationVar(&f.wait, "wait", aggregationWait, "how long to wait for log aggregation")
	return cmd
}

func (s *session) logs(ctx context.Context, word string, flags *logsFlags) error {
	f, err := s.lookup(ctx, word)
	if err != nil {
		return err
	}
	s.maskRunSecrets(ctx, f)
	printer := &logPrinter{w: s.env.mask.Writer(controlEscaper{w: s.env.rows, tabs: true}), filter: flags.logFilter}
	if f.active() {
		err = s.runningLogs(ctx, f, printer)
	} else {
		err = s.aggregatedLogs(ctx, f, printer, flags.wait)
	}
	if err != nil {
		return err
	}
	if printer.printed == 0 {
		s.env.log.Info("there are no matching log lines", "logs", printer.seen, "run", f.run)
	}
	return nil
}

// maskRunSecrets masks the secrets of a run, if the user may read its folder. The processes of the
// run have already masked them in their own log lines.
func (s *session) maskRunSecrets(ctx context.Context, f *clusterRun) {
	if _, err := s.env.storedSpec(ctx, f.folder, f.run); err != nil {
		s.env.log.Debug("the secrets of the run are not known here", "err", err)
	}
}

// aggregatedLogs prints what log aggregation gathered.
func (s *session) aggregatedLogs(ctx context.Context, f *clusterRun, printer *logPrinter, wait time.Duration) error {
	application, user, err := s.applicationAndUser(ctx, f)
	if err != nil {
		return err
	}
	gathered := containerlog.Aggregated{Files: s.cluster.Files, Conf: s.cluster.Conf, User: user}
	status := rm.LogSucceeded
	if f.report != nil {
		if status, err = s.awaitAggregation(ctx, f.report, gathered, wait); err != nil {
			return err
		}
	}
	unfinished, err := gathered.Walk(ctx, application, printer.visit)
	if err == nil && printer.seen == 0 && !status.Done() { // no node has begun to write
		err = containerlog.ErrNoLogs
	}
	if errors.Is(err, containerlog.ErrNoLogs) {
		return noLogsError(application, status, wait, err)
	}
	if len(unfinished) > 0 {
		s.env.log.Warn("log aggregation has not ended: logs are missing", "nodes", unfinished, "waited", wait)
	}
	return err
}

// applicationAndUser is the application to look for and its user.
func (s *session) applicationAndUser(ctx context.Context, f *clusterRun) (application, user string, err error) {
	if f.report != nil {
		return f.application(), f.report.User, nil
	}
	result, _, err := s.resultOf(ctx, f)
	if err != nil {
		return "", "", err
	}
	if _, err := yarnid.ParseApplication(result.ApplicationID); err != nil {
		return "", "", errcode.New(errcode.NotFound, "run "+f.run, fmt.Errorf("find its application: %w", err))
	}
	return result.ApplicationID, s.cluster.User, nil
}

// awaitAggregation waits until no more logs will come, or the time is up, and
// returns how far aggregation is.
func (s *session) awaitAggregation(ctx context.Context, report *rm.Report, gathered containerlog.Aggregated, wait time.Duration) (rm.LogStatus, error) {
	if report.Logs == 0 { // before Hadoop 2.8
		if settled, err := gathered.Settle(ctx, report.ID.String(), wait); !settled {
			return rm.LogRunning, err
		}
		return rm.LogSucceeded, nil
	}
	up := time.NewTimer(wait)
	defer up.Stop()
	ticker := time.NewTicker(aggregationPause)
	defer ticker.Stop()
	for !report.Logs.Done() {
		select {
		case <-ctx.Done():
			return 0, context.Cause(ctx)
		case <-up.C:
			return report.Logs, nil
		case <-ticker.C:
		}
		next, err := s.yarn.Report(ctx, report.ID)
		if err != nil {
			return 0, fmt.Errorf("wait for the logs of %v: %w", report.ID, err)
		}
		report = next
	}
	return report.Logs, nil
}

// noLogsError says why there are no logs.
func noLogsError(application string, status rm.LogStatus, wait time.Duration, cause error) error {
	problem := errcode.New(errcode.NotFound, "logs of "+application, cause)
	switch {
	case status == rm.LogDisabled:
		problem.Notes = []string{"log aggregation is disabled on this cluster (yarn.log-aggregation-enable)"}
		problem.Hint = "look on the nodes, in yarn.nodemanager.log-dirs"
	case !status.Done():
		problem.Code = errcode.Unavailable
		problem.Notes = []string{fmt.Sprintf("log aggregation had not ended within %s (--wait)", wait)}
	case errors.Is(cause, fs.ErrPermission):
		problem.Code = errcode.ClusterDenied
	}
	return problem
}

// logFilter selects logs and lines. The zero value selects all output of the processes.
type logFilter struct {
	container  string // only this one
	failed     bool   // only the end of logs with an error
	grep       string // only lines with this text
	everything bool   // YARN's own files too
}

// Longer lines than logLineBytes are printed in pieces. --failed prints the last logTailBytes of a
// log.
const (
	logLineBytes = 1 << 20
	logTailBytes = 32 << 10
)

// logPrinter prints logs line by line, so that each line is masked as a
// whole, each log under a heading.
type logPrinter struct {
	w      io.Writer
	filter logFilter

	seen    int // logs that were there
	printed int // lines
}

// launchFiles are written to the log folder by YARN (ContainerLaunch), not by the process.
var launchFiles = []string{"directory.info", "launch_container.sh", "prelaunch.out"}

// visit is a containerlog.Visit.
func (p *logPrinter) visit(container, name string, log io.Reader) error {
	if p.filter.container != "" && container != p.filter.container {
		return nil
	}
	if !p.filter.everything && slices.Contains(launchFiles, name) {
		return nil
	}
	p.seen++
	page := &logPage{printer: p, title: fmt.Sprintf("=== %s %s ===\n", container, name)}
	// Only a failing launch says anything in prelaunch.err.
	page.failed = name == "prelaunch.err"
	lines := bufio.NewReaderSize(log, logLineBytes)
	for {
		line, err := lines.ReadSlice('\n')
		if len(line) > 0 {
			if err := page.line(line); err != nil {
				return err
			}
		}
		switch {
		case errors.Is(err, io.EOF):
			return page.end()
		case err != nil && !errors.Is(err, bufio.ErrBufferFull):
			return fmt.Errorf("read log %s of %s: %w", name, container, err)
		}
	}
}

// logPage is the state of the log that is being printed.
type logPage struct {
	printer *logPrinter
	title   string // until it has been printed
	failed  bool   // a line reported an error
	tail    [][]byte
	kept    int // bytes in tail
	left    int // lines that did not stay in tail
}

// line takes the next line, which is valid during the call.
func (p *logPage) line(line []byte) error {
	p.failed = p.failed || isErrorLine(line)
	f := p.printer.filter
	if f.grep != "" && !bytes.Contains(line, []byte(f.grep)) {
		return nil
	}
	if !f.failed {
		return p.print(line)
	}
	p.tail = append(p.tail, bytes.Clone(line))
	p.kept += len(line)
	for p.kept > logTailBytes && len(p.tail) > 1 {
		p.kept -= len(p.tail[0])
		p.tail = p.tail[1:]
		p.left++
	}
	return nil
}

// end prints the tail of a log with an error.
func (p *logPage) end() error {
	if !p.printer.filter.failed || !p.failed {
		return nil
	}
	if p.left > 0 {
		p.title += fmt.Sprintf("... %d lines before\n", p.left)
	}
	for _, line := range p.tail {
		if err := p.print(line); err != nil {
			return err
		}
	}
	return nil
}

func (p *logPage) print(line []byte) error {
	if line[len(line)-1] != '\n' && len(line) < logLineBytes {
		line = append(bytes.Clone(line), '\n')
	}
	if p.title != "" {
		if _, err := io.WriteString(p.printer.w, p.title); err != nil {
			return fmt.Errorf("print log: %w", err)
		}
		p.title = ""
	}
	if _, err := p.printer.w.Write(line); err != nil {
		return fmt.Errorf("print log: %w", err)
	}
	p.printer.printed++
	return nil
}

// isErrorLine reports whether a line is an error message of weft, the Go runtime, bash or Java.
func isErrorLine(line []byte) bool {
	if bytes.Contains(line, []byte("level=ERROR")) {
		return true
	}
	for _, start := range []string{"error[", "panic: ", "fatal error: ", "runtime: ", "bash: ", "Exception in thread"} {
		if bytes.HasPrefix(line, []byte(start)) {
			return true
		}
	}
	return false
}

// Deadlines of the web service of a NodeManager: to connect and begin to answer,
// and for all logs of one container.
const (
	nodeAnswer   = 10 * time.Second
	nodeDeadline = 5 * time.Minute
)

// containerAddress is a container and the web address of its node, if known.
type containerAddress struct {
	id   yarnid.Container
	node string
}

// runningLogs prints the logs of an active run: of running containers, and of the masters of
// earlier app attempts.
func (s *session) runningLogs(ctx context.Context, f *clusterRun, printer *logPrinter) error {
	list, err := s.containers(ctx, f)
	if err != nil {
		return err
	}
	if only := printer.filter.container; only != "" {
		list = slices.DeleteFunc(list, func(l containerAddress) bool { return l.id.String() != only })
		if len(list) == 0 {
			id, err := yarnid.ParseContainer(only)
			if err != nil {
				return errcode.New(errcode.Usage, "--container "+only, err)
			}
			list = []containerAddress{{id: id}}
		}
	}
	client, err := s.cluster.WebClient(nodeAnswer)
	if err != nil {
		return err
	}
	defer client.CloseIdleConnections()
	var last error
	for _, l := range list {
		if err := s.containerLogs(ctx, client, l, printer); err != nil {
			s.env.log.Warn("logs of a container are missing", "err", err)
			last = err
		}
	}
	if last != nil && printer.seen == 0 {
		return errcode.New(errcode.NotFound, "logs of "+f.application(), last)
	}
	return nil
}

// containers lists what may have logs, in the order of their ids.
func (s *session) containers(ctx context.Context, f *clusterRun) ([]containerAddress, error) {
	attempts, err := s.yarn.Attempts(ctx, f.report.ID)
	if err != nil {
		return nil, fmt.Errorf("list app attempts of %s: %w", f.application(), err)
	}
	var list []containerAddress
	for _, attempt := range attempts {
		running, err := s.yarn.Containers(ctx, attempt.ID)
		if err != nil {
			return nil, fmt.Errorf("list containers of %v: %w", attempt.ID, err)
		}
		for _, c := range running {
			list = append(list, containerAddress{id: c.ID, node: c.NodeHTTP})
		}
		known := slices.ContainsFunc(list, func(l containerAddress) bool { return l.id == attempt.Master })
		if !known && attempt.Master != (yarnid.Container{}) {
			list = append(list, containerAddress{id: attempt.Master})
		}
	}
	slices.SortFunc(list, func(a, b containerAddress) int {
		return cmp.Or(cmp.Compare(a.id.Attempt.Number, b.id.Attempt.Number), cmp.Compare(a.id.ID, b.id.ID))
	})
	return list, nil
}

// containerLogs prints the logs of one container. If its node is unknown, it tries all nodes.
func (s *session) containerLogs(ctx context.Context, client *http.Client, l containerAddress, printer *logPrinter) error {
	ctx, cancel := context.WithTimeoutCause(ctx, nodeDeadline, fmt.Errorf("not read within %s", nodeDeadline))
	defer cancel()
	if l.node != "" {
		return containerlog.WalkRunning(ctx, client, l.node, l.id.String(), printer.visit)
	}
	nodes, err := s.yarn.Nodes(ctx, record.NodeRunning)
	if err != nil {
		return fmt.Errorf("list nodes: %w", err)
	}
	last := fmt.Errorf("no node has %v", l.id)
	for _, node := range nodes {
		address := s.cluster.Conf.WebScheme() + "://" + node.HTTP
		if last = containerlog.WalkRunning(ctx, client, address, l.id.String(), printer.visit); last == nil {
			return nil
		}
	}
	return last
}
