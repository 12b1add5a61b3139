package increment

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseUnclear returns the error for a position at a location that may not be that of this run.
func (s *search) refuseUnclear(location, format string, args ...any) error {
	hint := remedy.Hint("%s; if the target has the rows of this run up to %s, %s continues there. If it has none of them, %s reads them all. "+
		`Runs with the same "positionName" share a position, and a variable in it gives each of its values one`,
		remedy.NothingChanged, location, s.setCommand(location), s.resetCommand())
	return s.propose(question.UnclearPosition, location, s.refusal(hint, format, args...))
}

// refusal returns the error for a run whose position is not clear.
func (s *search) refusal(hint plugins.Advice, format string, args ...any) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPosition, Op: "find the position of job " + s.Spec.Name,
		Err: fmt.Errorf(format, args...)}).WithAdvice(hint)
}

// refuse returns the error for a run of which a step may have moved only some rows.
func (s *search) refuse(step progress) error {
	p := step.position
	if !step.last || !step.sameList && !s.hasOneServer() { // no name continues after it
		was := *p.Stream
		was.Source = step.Source
		return s.refuseUnclear(step.reached.location(),
			"earlier runs have read %s up to %s; this run reads %s: rows could be lost or moved twice", differences(&was, s.Stream), step.Location, differences(s.Stream, &was))
	}
	return s.refuseUnclear(step.reached.location(),
		"position %s is at %s for %s; this run reads %s: rows could be lost or moved twice", p.Stream.ID, p.Location, differences(p.Stream, s.Stream), differences(s.Stream, p.Stream))
}

func (s *search) refuseShared(p checkpoint.Position) error {
	return s.refuseUnclear(p.Stream.Shared,
		"an earlier weft had one position for all runs of the job, %s; it is not known whether it has moved the rows of this run (%s) up to there", p.Stream.Shared, differences(s.Stream, p.Stream))
}

// differences describes the differences between s and other, with the values of s.
func differences(s, other *job.Stream) string {
	var parts []string
	add := func(what, text, otherText string) {
		if text != otherText {
			parts = append(parts, what+" "+cmp.Or(text, "(none)"))
		}
	}
	if s.SourceKey != "" && other.SourceKey != "" {
		add("column", s.SourceKey, other.SourceKey)
	}
	add("positionName", s.Source.Name, other.Source.Name)
	add("condition", s.Source.Condition, other.Source.Condition)
	add("where of the transform", s.Source.Filter, other.Source.Filter)
	add("query", s.Source.Query, other.Source.Query)
	add("server", fmt.Sprint(s.Source.Servers), fmt.Sprint(other.Source.Servers))
	add("source with", s.Source.Scope, other.Source.Scope)
	add("target with", s.Target.Scope, other.Target.Scope)
	add("target", s.Target.Name, other.Target.Name)
	add("target partition", s.Target.Partition, other.Target.Partition)
	add("target server", fmt.Sprint(s.Target.Servers), fmt.Sprint(other.Target.Servers))
	if len(parts) == 0 {
		return "the same"
	}
	return strings.Join(parts, ", ")
}

// setCommand returns the command that lets the job continue after a location.
func (s *search) setCommand(location string) remedy.Remedy {
	return s.Spec.Remedy("position set", "--at", job.ShellWord(s.asOption(location)), s.placeOptions())
}

// resetCommand returns the command that lets the job begin again.
func (s *search) resetCommand() remedy.Remedy {
	return s.Spec.Remedy("position reset", s.placeOptions())
}

// NameJob completes the commands with which a reader's refusal offers to move the position. A reader does not know its job.
func (start *StartPoint) NameJob(err error) error {
	if start == nil || start.jobArguments == "" || plugins.ReasonOf(err) != plugins.ReasonPosition {
		return err
	}
	return remedy.Attach(remedy.ForJob(remedy.OfError(err), start.jobArguments), err)
}

// placeOptions say where the position is.
func (s *search) placeOptions() (options string) {
	if s.isTable() {
		options = "--table " + job.ShellWord(s.Spec.Table.Name) + " "
	}
	if s.OnCluster {
		return options + "--cluster"
	}
	return options + "--state-dir " + job.ShellWord(cmp.Or(s.Root.Location, s.Root.Dir))
}

// noteZone lets asOption convert the locations of a column of instants.
func (s *search) noteZone() {
	isInstant := func(n job.Increment) bool { return n.ColumnKind == plugins.KindTimestamp.String() }
	hasInstants := func(p checkpoint.Position) bool { return slices.ContainsFunc(p.History, isInstant) }
	if database := abilities.OfReader(s.reader).SQL; database != nil && slices.ContainsFunc(s.positions, hasInstants) {
		s.zone = database.Shared().Setup.Zone
	}
}

// asOption spells a location for --at, --from or --until. A location has an instant in UTC, but these options take it in the
// job's time zone. An hour that the zone repeats needs the microseconds since 1970.
func (start *StartPoint) asOption(location string) string {
	const layout = "2006-01-02 15:04:05.999999"
	at, err := time.Parse(layout, location)
	if start.zone == nil || err != nil {
		return location
	}
	text := at.In(start.zone).Format(layout)
	if read, err := time.ParseInLocation(layout, text, start.zone); err != nil || !read.Equal(at) {
		return strconv.FormatInt(at.UnixMicro(), 10)
	}
	return text
}

// rangeOptions select the rows above from, which may be empty, up to until. In a job with many tables they also select the table.
func (start *StartPoint) rangeOptions(spec *job.Spec, from, until string) plugins.Advice {
	from, until = start.asOption(from), start.asOption(until)
	options := remedy.Hint("%s", remedy.Until.To(until))
	if from != "" {
		options = remedy.Hint("%s %s", remedy.From.To(from), options)
	}
	switch {
	case spec.Table == nil:
		return options
	case spec.FrontEnd().HasFile(): // the range would also load the other tables again
		return remedy.Hint("only the rule for %s in the job, and %s", spec.Table.Name, options)
	}
	return remedy.Hint("%s %s", remedy.Table.To(spec.Table.Name), options)
}
