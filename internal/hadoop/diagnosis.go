package hadoop

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/record"
)

// Diagnosis summarizes YARN's diagnostics of a failed container or application.
type Diagnosis struct {
	// Cause is one line; empty if YARN reports only the exit status.
	Cause string
	// Hint says what to do about it; empty unless that is certain.
	Hint string
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice
}

// failedApplication matches the diagnostics of an application whose last ApplicationMaster did not
// unregister (RMAppImpl, RMAppAttemptImpl).
var failedApplication = lazyregexp.New(
	`^Application (\S+) failed (\d+) times .*exited with +exitCode: (-?\d+)\s+Failing this attempt\.Diagnostics: `)

// killedApplication matches the diagnostics of an application that was killed with a reason
// (ClientRMService.forceKillApplication). weft's reasons name the user.
var killedApplication = lazyregexp.New(`^Application \S+ was killed by user \S+ at \S+ with diagnostic message: (killed by )`)

// DiagnoseApplication summarizes the diagnostics of an application. It keeps a text of the
// ApplicationMaster unchanged.
func DiagnoseApplication(text, run string) Diagnosis {
	text = killedApplication().ReplaceAllString(text, "$1")
	found := failedApplication().FindStringSubmatch(text)
	if found == nil {
		return Diagnosis{Cause: text}
	}
	d := DiagnoseContainer(text[len(found[0]):], run)
	status, _ := strconv.ParseInt(found[3], 10, 32) // digits, by the pattern
	cause := fmt.Sprintf("the ApplicationMaster of %s ended %s times, the last time with exit status %s", found[1], found[2], record.ExitStatus(status))
	if d.Cause != "" {
		cause += ": " + d.Cause
	}
	if s := record.ExitStatus(status); s == record.ExitKilledPMem || s == record.ExitKilledVMem {
		d.Hint = "submit it again with a larger yarn.masterMemoryMiB"
	}
	return Diagnosis{Cause: cause, Hint: d.Hint, Advice: d.Advice}
}

// waiting matches the diagnostics of an application without an ApplicationMaster: time, reason and
// queue details (SchedulerApplicationAttempt, CSAMContainerLaunchDiagnosticsConstants).
var waiting = lazyregexp.New(`^(?:\[[^\]]*\] *)?(.*?)\.?(?: +Details : .*)?$`)

// DiagnoseWaiting reads why an application waits; empty if YARN does not say.
func DiagnoseWaiting(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return waiting().FindStringSubmatch(line)[1]
}

var (
	// timestamp begins each of YARN's entries.
	timestamp = lazyregexp.New(`^\[\d{4}-\d\d-\d\d [\d:.]+\]`)
	// outputHeader precedes the last output of a process (ContainerLaunch). The output of the launch
	// script comes first and is usually empty.
	outputHeader = lazyregexp.New(`(?m)^Last \d+ bytes of .* :$`)
	// overLimit says how much memory a container had, and how much it used
	// (ContainersMonitorImpl).
	overLimit = lazyregexp.New(`beyond the '([A-Z]+)' memory limit\. Current usage: (.*)\. Killing container`)
)

const (
	// maxDiagnostics is the default of yarn.nodemanager.container-diagnostics-maximum-size. A node cuts
	// off the start of a longer text.
	maxDiagnostics = 10_000
	causedBy       = "\nCaused by: "
)

func diagnosisOf(cause string, hint plugins.Advice) Diagnosis {
	d := Diagnosis{Cause: cause}
	d.Hint, d.Advice = hint.Fields()
	return d
}

// DiagnoseContainer extracts the cause from the long diagnostics of a container.
func DiagnoseContainer(text, run string) Diagnosis {
	if head := outputHeader().FindStringIndex(text); head != nil {
		own, _, _ := strings.Cut(text[head[1]:], "\n[")
		return diagnoseOutput(strings.Split(outputHeader().ReplaceAllString(own, ""), "\n"))
	}
	if last := strings.LastIndex(text, causedBy); last >= 0 && len(text) >= maxDiagnostics {
		text = text[last+len(causedBy):]
	}
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	line = timestamp().ReplaceAllString(line, "")
	if memory := overLimit().FindStringSubmatch(line); memory != nil {
		hint := remedy.Hint("%s continues with containers of that many MiB; fewer yarn.slots or a smaller maxRowBytes need less memory", remedy.Memory.To(remedy.AnyNumber).Of(run))
		if memory[1] == "VIRTUAL" {
			hint = remedy.Hint("%s; yarn.nodemanager.vmem-check-enabled=false stops the nodes from counting addresses", hint)
		}
		return diagnosisOf(memory[2], hint)
	}
	switch {
	case strings.HasPrefix(line, "Exception from container-launch"): // it says only that there was an exit status
		return Diagnosis{}
	case strings.HasPrefix(line, "File does not exist: "), strings.Contains(line, "changed on src filesystem"):
		hint := remedy.Hint("program or settings of the run were removed or replaced after the submission: %s puts them there again",
			remedy.Resume.Of(run))
		return diagnosisOf(line, hint)
	}
	return Diagnosis{Cause: line}
}

// Prefixes of the fatal errors of weft, Go and the shell. Later lines only add details, such as
// weft's help line.
const (
	weftErrorPrefix  = "error["
	weftHelpPrefix   = "   = help: "
	shellErrorPrefix = "/bin/bash: "
)

var fatalPrefixes = []string{weftErrorPrefix, shellErrorPrefix, "panic: ", "fatal error: "}

// diagnoseOutput returns the first fatal error, or else the last line.
func diagnoseOutput(lines []string) Diagnosis {
	last := ""
	for i, line := range lines {
		for _, begin := range fatalPrefixes {
			if strings.HasPrefix(line, begin) {
				return Diagnosis{Cause: line, Hint: hintFor(line, lines[i+1:])}
			}
		}
		if strings.TrimSpace(line) != "" {
			last = line
		}
	}
	return Diagnosis{Cause: last}
}

// hintFor returns weft's help line, or a hint if the shell could not start weft.
func hintFor(cause string, after []string) string {
	switch {
	case !strings.HasPrefix(cause, shellErrorPrefix):
	case strings.HasSuffix(cause, "Exec format error"), strings.HasSuffix(cause, "cannot execute binary file"): // the second by bash 4.2
		return "this weft is built for other processors than the node has: set the site key programs.arm64 or programs.amd64 to the weft for that node, or choose nodes with yarn.nodeLabel"
	case strings.HasSuffix(cause, "Permission denied"): // the words of the shell
		return "the node does not run programs in its local folders: see that none of yarn.nodemanager.local-dirs is mounted noexec"
	}
	for _, line := range after {
		if text, ok := strings.CutPrefix(line, weftHelpPrefix); ok {
			return text
		}
	}
	return ""
}
