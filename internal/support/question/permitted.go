package question

import "slices"

// Permitted has the kinds of refusals that a person has lifted for a run, by an answer or by a flag.
type Permitted []Kind

// implied has the further refusals that a permission lifts, because they are about the same rows.
var implied = map[Kind][]Kind{
	MassDelete:       {LostPartitions},
	MissingPartition: {MassDelete, LostPartitions},
	LostPartitions:   {MassDelete},
	OlderLoad:        {OldIncrement, OldSnapshot, AppendedDate},
	OldIncrement:     {OlderLoad, OldSnapshot, AppendedDate},
	AppendedDate:     {OlderLoad, OldSnapshot},
	RepeatedRun:      {AppendedDate},
	LoadedRange:      {RepeatedRun, AppendedDate},
}

// Permits reports whether a guard lets the run pass.
func (p Permitted) Permits(kind Kind) bool {
	return slices.ContainsFunc(p, func(given Kind) bool { return given == kind || slices.Contains(implied[given], kind) })
}

// With returns the permissions with one more.
func (p Permitted) With(kind Kind) Permitted { return append(slices.Clip(p), kind) }

// FollowsLoss reports whether a kind is asked when the target has rows of runs that nothing else knows.
func (k Kind) FollowsLoss() bool { return k == LostLedger || k == UnclearPosition }
