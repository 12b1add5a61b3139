package plugins

import "context"

// Delivery says how the rows of a run reach its target. A writer declares it in TargetInfo, for the settings that it has.
// The engine takes its rules for retries, overlapping runs and clean-ups from it, so a wrong answer can double rows.
//
// The engine refuses a TargetDescriber that leaves Visible empty.
// TargetInfo.Removal says which old rows Empties is about. IsAtomic needs VisibleAtCommit, CommitsUpsert needs
// RepeatMerges, and MovesFiles needs TargetInfo.CheckCommit. Ledger describes the place of the LedgerKeeper.
type Delivery struct {
	// Visible says when readers of the target see a new row.
	Visible Visibility `json:"visible"`
	// Empties says when the run removes old rows. It is empty if they stay.
	Empties Emptying `json:"empties,omitempty"`
	// Repeat says what becomes of a row that the target has already.
	Repeat Repetition `json:"repeat,omitempty"`
	// IsAtomic says that the commit shows all rows of a table at once, also if it is killed.
	IsAtomic bool `json:"atomic,omitempty"`
	// CommitsUpsert says that the run is an upsert, although its rows wait for the commit. The engine then keeps older values from
	// replacing newer ones, as it does for a target that is changed in place.
	CommitsUpsert bool `json:"commits_upsert,omitempty"`
	// MovesFiles says that the commit plan names each file that it moves into a folder.
	MovesFiles bool `json:"moves_files,omitempty"`
	// ChecksKeys says that the target may refuse a row because an earlier one has the same key.
	ChecksKeys bool `json:"checks_keys,omitempty"`
	// Ledger says in a few words where the target stores its loads. It is empty if the state folder has them.
	Ledger string `json:"ledger,omitempty"`
}

// Visibility is the moment from which readers see a row.
type Visibility string

// The moments at which rows become visible.
const (
	// VisibleAtWrite means that a row may be visible as soon as the writer has got it.
	VisibleAtWrite Visibility = "at_write"
	// VisibleAtSeal means that the rows of a unit appear together, in Seal.
	VisibleAtSeal Visibility = "at_seal"
	// VisibleAtCommit means that no row appears before the Committer applies its plan.
	VisibleAtCommit Visibility = "at_commit"
)

// Emptying is the moment at which a run removes old rows. It is empty if the run removes none, or cannot tell.
type Emptying string

// The moments at which old rows are removed.
const (
	// EmptiesInPrepare means that the old rows are gone before the first new one is written. A failed run has lost them.
	EmptiesInPrepare Emptying = "in_prepare"
	// EmptiesAtCommit means that the old rows stay until the commit.
	EmptiesAtCommit Emptying = "at_commit"
)

// Repetition is what a target does with a row that it has already.
type Repetition string

// The results of a repeated row.
const (
	// RepeatDoubles means that the row is there twice, unless a key of the target refuses it.
	RepeatDoubles Repetition = "doubles"
	// RepeatMerges means that the new values take the place of those with the same key.
	RepeatMerges Repetition = "merges"
	// RepeatSkips means that the old row with the same key stays.
	RepeatSkips Repetition = "skips"
)

// IsDirect reports whether rows are visible before the commit. A failed run then leaves some of them in the target.
func (d Delivery) IsDirect() bool { return d.Visible != VisibleAtCommit }

// WritesByKey reports whether the writer changes the rows of the target by their keys, so that a new run may write the same rows again.
// A target that skips rows and seals units does not count, because its checkpoints continue a stopped run.
func (d Delivery) WritesByKey() bool {
	if d.Repeat == RepeatSkips {
		return d.Visible == VisibleAtWrite
	}
	return d.Repeat == RepeatMerges && (d.IsDirect() || d.CommitsUpsert)
}

// AddsDirectly reports whether a failed run leaves rows that a new run would add a second time.
func (d Delivery) AddsDirectly() bool { return d.IsDirect() && !d.WritesByKey() }

// DeliveryOf returns the Delivery of any writer.
func DeliveryOf(writer any) Delivery { return TargetInfoOf(writer).Delivery }

// Duplicates describes the rows that would be doubled if a successful run were repeated under its id; "" if there are none.
// ops is its commit plan. A target that cannot look for these rows counts as having them.
func (i TargetInfo) Duplicates(ctx context.Context, ops []Op) (string, error) {
	switch {
	case i.DuplicateRows != nil:
		return i.DuplicateRows(ctx, ops)
	case i.IrreversibleRows != "":
		return i.IrreversibleRows, nil
	case i.Delivery.Repeat == RepeatDoubles && i.Delivery.Empties == "":
		return "its rows in " + i.Target.Name, nil
	}
	return "", nil
}
