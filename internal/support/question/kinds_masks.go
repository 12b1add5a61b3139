package question

// The kinds of questions about masks.
const (
	// ShownColumn: a column may reveal values that the job masks or drops.
	ShownColumn Kind = "shown-column"
	// ChangedMask: you have added or removed a mask, and the target still has the old values.
	ChangedMask Kind = "changed-mask"
	// MixedMasks: the old rows of the target were written with other masks, perhaps by another job.
	MixedMasks Kind = "mixed-masks"
)

var maskKinds = map[Kind]guard{
	ShownColumn: {AllLoads, []answer{{name: "copy", effect: func(q Question) string {
		return "all later runs copy " + q.Subject + " without a mask"
	}}}},
	ChangedMask: {NextLoad, []answer{{name: "keep", effect: func(q Question) string {
		return "the next run writes " + q.Subject + " as the job says now. The old values that it does not overwrite stay as they are"
	}}}},
	MixedMasks: {AllLoads, []answer{{name: "mix", effect: func(q Question) string {
		return "all later runs write " + q.Subject + " as the job says, beside rows that were written with other masks"
	}}}},
}
