package jobload

import (
	"log/slog"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Stream is what the settings of an incremental job, or of one of its rules, say about its position.
type Stream struct {
	// Source is empty for a rule, which has many tables.
	Source string
	// Name is the name that the job gives its position, and Condition selects the rows. Both may be empty.
	Name, Condition string
	// Target is empty if the writer does not name it. For a rule it is only the start of the name.
	Target string
}

// streamsOf returns nothing for a job that keeps no position. It does no I/O.
func streamsOf(env *operation.Env, spec *job.Spec) (streams []Stream) {
	jobs, _ := jobledger.JobsOfRules(spec, env.Registry)
	for _, one := range jobs {
		s := streamOf(env, one)
		if s.Source == "" {
			continue
		}
		if spec.HasTables() {
			s.Source = ""
			s.Target, _, _ = strings.Cut(s.Target, "example") // the table of JobsOfRules
		}
		streams = append(streams, s)
	}
	return streams
}

func streamOf(env *operation.Env, spec *job.Spec) (s Stream) {
	log := slog.New(slog.DiscardHandler)
	reader, err := spec.NewReader(env.Registry, "check", nil, log)
	if err != nil { // a run reports it
		return s
	}
	defer func() { _ = reader.Close() }() // it has opened nothing
	comparer := abilities.OfReader(reader).IncrementComparer
	if comparer == nil || comparer.Grows() == "" {
		return s
	}
	read := comparer.Stream()
	s = Stream{Source: comparer.Grows(), Name: read.Name, Condition: read.Condition}
	_ = spec.WithWriter(env.Registry, "check", log, func(w plugins.Writer) error { // a run reports invalid settings
		s.Target = plugins.TargetInfoOf(w).Target.Name
		return nil
	})
	return s
}
