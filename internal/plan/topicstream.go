package plan

import (
	"bytes"
	"encoding/json"

	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// planStreamedTopic describes a topic that has joined a stream, or else says why it must leave. Only the topic's own run
// changes the target's columns, and stores the columns of the records.
func (p changePlanner) planStreamedTopic(made *Result, source cdc.Source, stored tablesync.Position) (decide.Reason, error) {
	fingerprint, err := p.fingerprintWithoutColumns(source)
	if err != nil {
		return decide.Reason{}, err
	}
	settings, inspected := tablesync.JobOf(p.Spec, p.settings), stored.Inspected(*p.Streamed)
	settings.Kind, inspected.Stored.IsInStream = decide.Topic, true
	table, action := decide.After(decide.New(settings), inspected, decide.Planned{Fingerprint: fingerprint, AltersTarget: p.target.AltersTarget()})
	if action.Do != decide.Apply {
		return action.Why, nil
	}
	why := "its records have other columns or another key"
	if isSameJSON(p.plan.Inferred, stored.Inferred) {
		p.plan.Logged, why = p.newChangePlan(cdc.TableState{}, false)
	}
	if p.plan.Logged != nil {
		p.plan.Logged.Topic = p.topicPlan("", true)
	}
	made.streamed = p.describeStreamed(source)
	_, action = decide.Decide(table, decide.Refused{Why: decide.Because(decide.CannotApply, why)})
	return action.Why, nil
}

// isSameJSON ignores the blanks and escapes that storing a text has changed.
func isSameJSON(a, b json.RawMessage) bool {
	first, errFirst := json.Marshal(a)
	second, errSecond := json.Marshal(b)
	return errFirst == nil && errSecond == nil && bytes.Equal(first, second)
}
