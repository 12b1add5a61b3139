package sqlwrite

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// IrreversibleRows describes the rows that an abort cannot take back; "" if there are none. Only rows inserted directly into
// the target count: a new run overwrites rows written by key, and a staging table is dropped.
func (w *Writer) IrreversibleRows() string {
	if w.IsStaged() || w.Config.Writes() != sqlconfig.Insert {
		return ""
	}
	return "the rows that it has inserted into the target"
}

// Guarantee says how often a row can arrive, and why.
func (w *Writer) Guarantee() (plugins.Guarantee, string) {
	table, writes := w.Config.CheckpointTable, w.Config.Writes()
	switch {
	case !w.Config.ExactlyOnce && writes == sqlconfig.Insert:
		return plugins.AtLeastOnce, "exactlyOnce is false: the rows of a unit that was under way when something failed may be inserted again"
	case !w.Config.ExactlyOnce:
		return plugins.EffectivelyOnce, fmt.Sprintf("exactlyOnce is false: a unit may be written again, and %s by key ends in the same rows", writes)
	case w.Config.Syncs():
		return plugins.ExactlyOnce, "the changes of a table are collected in a staging table, and applied in one step"
	case w.StagesFiles && writes == sqlconfig.Insert:
		return plugins.ExactlyOnce, "the rows of the files are collected in a staging table, and reach the table in one transaction"
	case w.StagesFiles:
		return plugins.EffectivelyOnce, "the rows of the files are collected in a staging table, and merged in one transaction; of source rows with one key the last remains"
	case w.IsStaged() && len(w.Config.Part()) > 0:
		return plugins.ExactlyOnce, "the rows are collected in a staging table, and take the place of the partition's old rows in one transaction"
	case w.IsStaged():
		return plugins.ExactlyOnce, "rows and their checkpoint (" + table + ") are committed together to a staging table, which takes the table's place in one step"
	case writes == sqlconfig.Insert:
		return plugins.ExactlyOnce, "the rows of a unit and their checkpoint (" + table + ") are one transaction; rows are visible from then on"
	}
	return plugins.EffectivelyOnce, fmt.Sprintf("the rows of a unit and their checkpoint (%s) are one transaction, so each is written once; of source rows with one key the last remains", table)
}

// delivery is plugins.TargetInfo.Delivery.
func (w *Writer) delivery() plugins.Delivery {
	d := plugins.Delivery{Visible: plugins.VisibleAtSeal, Repeat: plugins.RepeatDoubles, ChecksKeys: true}
	if w.Config.ExactlyOnce {
		d.Ledger = "rows of " + w.Config.CheckpointTable
	} else {
		d.Visible = plugins.VisibleAtWrite
	}
	if w.IsStaged() {
		d.Visible = plugins.VisibleAtCommit
		d.IsAtomic = true
	}
	switch {
	case w.Config.Writes() != sqlconfig.Insert, w.Config.Syncs():
		d.Repeat = plugins.RepeatMerges
	case w.Config.SkipExisting && w.Config.ExactlyOnce:
		d.Repeat = plugins.RepeatSkips
	}
	switch {
	case w.deletesFirst():
		d.Empties = plugins.EmptiesInPrepare
	case w.Config.Staging():
		d.Empties = plugins.EmptiesAtCommit
	}
	return d
}
