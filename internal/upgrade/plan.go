package upgrade

import (
	"encoding/json"
	"errors"

	"github.com/weft-hadoop/weft/plugins"
)

// PlanInLines returns a stored plan in today's layout. That has all other fields in the first line, and then each split in
// a line of its own. The first releases have indented the same JSON, with the splits among the other fields.
func PlanInLines(stored []byte) ([]byte, error) {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(stored, &fields); err != nil {
		return nil, err
	}
	var splits []json.RawMessage
	if list, ok := fields["splits"]; ok {
		if err := json.Unmarshal(list, &splits); err != nil {
			return nil, err
		}
	}
	if delete(fields, "splits"); len(fields) == 0 {
		return nil, errors.New("the plan is empty")
	}
	head, err := json.Marshal(fields)
	if err != nil {
		return nil, err
	}
	plan, separator := append(head[:len(head)-1], `,"splits":[`...), "\n"
	for _, split := range splits {
		line, err := json.Marshal(split)
		if err != nil {
			return nil, err
		}
		plan, separator = append(append(plan, separator...), line...), ",\n"
	}
	return append(plan, "\n]}\n"...), nil
}

// KeepPlannedConversions gives the columns of a stored plan the conversions with which its run has begun, because a run
// gives a value one meaning from its first row to its last. Some rules of FlinkX and DataX jobs were corrected after
// weft 0.2.0, and only the later plans have tool sessions. The columns of other jobs have no rules.
func KeepPlannedConversions(hasToolSessions bool, lists ...[]plugins.Column) {
	if hasToolSessions {
		return
	}
	for _, columns := range lists {
		for i := range columns {
			columns[i].Rules = columns[i].Rules.Older()
		}
	}
}
