package jobledger

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// SecondRun says what a second run with the same settings does with the rows of the first.
type SecondRun int

const (
	// KeepsRowsOnce means that it replaces, merges or skips these rows, or that it is refused.
	KeepsRowsOnce SecondRun = iota
	// MayDoubleRows means that the job's own SQL decides, or that its settings are invalid.
	MayDoubleRows
	// DoublesRows means that it adds these rows again.
	DoublesRows
)

// SecondRun derives its answer from what the reader and the writer of one table declare. It does no I/O.
func (o Options) SecondRun() SecondRun {
	spec := o.Spec
	if spec.Setting.RequireEmptyTarget || spec.Setting.NewFiles || spec.ReadsHistory(o.Registry) || o.HasPosition() {
		return KeepsRowsOnce
	}
	var writer struct {
		WriteMode string
		PostSQL   sqlconfig.Statements
	}
	_ = json.Unmarshal(spec.Writer.Config, &writer) // a plugin may give these keys other types
	answer := MayDoubleRows
	_ = o.withWriter(o.Run, nil, func(w *abilities.Writer) error { // the run reports invalid settings
		info := plugins.TargetInfoOf(w)
		statements := writer.PostSQL
		if info.Removal.Extent == plugins.MayRemove && info.Delivery.Empties == "" {
			statements = append(statements, info.Removal.Statements)
			info.Removal = plugins.Removal{}
		}
		knowsRepeatedRows := info.Delivery.Repeat == plugins.RepeatMerges || info.Delivery.Repeat == plugins.RepeatSkips
		needsEmptyFolder := strings.EqualFold(writer.WriteMode, "nonConflict") // a Delivery cannot say that
		switch {
		case !ledger.OnlyAdds(info) || knowsRepeatedRows || needsEmptyFolder:
			answer = KeepsRowsOnce
		case !mayRemoveNewRows(statements, info):
			answer = DoublesRows
		}
		return nil
	})
	return answer
}

// AddsWholeSource reports whether a run of a native job adds all rows of its source to those of its target. It does no I/O.
// It is false for a job with an invalid writer, whose run reports that.
func (o Options) AddsWholeSource() (adds bool) {
	if !SharesPositions(o.Spec) {
		return false
	}
	err := o.withWriter(o.Run, nil, func(writer *abilities.Writer) error {
		adds = ledger.OnlyAdds(plugins.TargetInfoOf(writer))
		return nil
	})
	return adds && err == nil && !o.HasPosition()
}

// HasPosition reports whether the reader continues after the rows of the last run.
func (o Options) HasPosition() bool {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, nil, o.Log)
	if err != nil { // the run reports it
		return false
	}
	defer func() { _ = reader.Close() }() // it has opened nothing
	incremental := abilities.OfReader(reader).IncrementalReader
	return incremental != nil && incremental.Grows() != ""
}

// rewritingWords are those with which Hive and ClickHouse remove rows, beside the words of other databases.
var rewritingWords = lazyregexp.New(`(?i)\b(overwrite|deduplicate|(replace|move)\s+partition)\b`)

var withoutNameQuotes = strings.NewReplacer(`"`, "", "`", "", "[", "", "]", "")

// mayRemoveNewRows reports whether statements of the job may take the loaded rows out of the target, as from a staging table.
func mayRemoveNewRows(statements sqlconfig.Statements, info plugins.TargetInfo) bool {
	if len(statements) == 0 {
		return false
	}
	var table sqltext.Table // without a name, each statement that deletes counts
	if info.Resources != nil {
		if list := info.Resources(); len(list) == 1 {
			table.Name = list[0].Table
		}
	}
	texts := statements.For(table.Name)
	for i := range texts {
		texts[i] = withoutNameQuotes.Replace(texts[i])
	}
	removal := sqltext.RemovalBy(texts, table, '"')
	return ledger.RemovesRecentRows(removal) || slices.ContainsFunc(texts, rewritingWords().MatchString)
}
