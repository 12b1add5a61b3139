package plugintest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// answer is something that a safety check of the engine needs to know.
type answer struct {
	name    string
	isGiven bool
	risk    string // what happens without it
}

// requireAnswers demands each answer, or a reason why it does not apply.
func requireAnswers(notApplicable map[string]string, answers ...answer) (err error) {
	for _, a := range answers {
		if !a.isGiven && notApplicable[a.name] == "" {
			err = errors.Join(err, fmt.Errorf("%s is missing, so %s; give it, or a reason in NotApplicable[%q]", a.name, a.risk, a.name))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(notApplicable)) {
		if !slices.ContainsFunc(answers, func(a answer) bool { return a.name == name }) {
			err = errors.Join(err, fmt.Errorf("NotApplicable has %q, which the suite does not demand", name))
		}
	}
	return err
}

func readerAnswers(_ context.Context, s *Reader) error {
	return s.with(func(r plugins.Reader) error {
		return requireAnswers(s.NotApplicable,
			answer{"Resources", plugins.SourceInfoOf(r).Resources != nil, "a job may overwrite its own source"})
	})
}

func writerAnswers(ctx context.Context, s *Writer) error {
	return s.onRun(ctx, func(r *run) error {
		info := plugins.TargetInfoOf(r.control)
		if s.Blind {
			return nil // it keeps no rows
		}
		namesTable := slices.ContainsFunc(plugins.ResourcesOf(r.control), func(r plugins.Resource) bool { return r.Table != "" })
		return errors.Join(checkDelivery(s, r.control), requireAnswers(s.NotApplicable,
			answer{"Resources", namesTable || info.Folder != nil || info.DeletedStore != nil, "a job may overwrite its own source"},
			answer{"Target", info.Target.Name != "" || info.Folder != nil, "incremental jobs into two targets share one position"},
			answer{"Guarantee", info.Guarantee != nil, "the plan may promise too much"},
			answer{"Delivery", info.Delivery.IsDirect() || staged(s), "a job may read its own output"},
			answer{"IrreversibleRows", info.IrreversibleRows != "" || info.Delivery.WritesByKey() || staged(s), "a restart doubles rows"},
			answer{"FindRows", info.FindRows != nil, "a copy cannot tell that its target has rows"},
			answer{"Audit", info.Audit != nil, "a resumed run misses output that was deleted"},
			answer{"LaterSettings", len(s.LaterSettings) > 0, "nothing checks the writer's Removal"}))
	})
}

// checkDelivery compares a declared Delivery with the settings of the suite, which the other cases hold the writer to.
func checkDelivery(s *Writer, w plugins.Writer) error {
	describer, isDescriber := plugins.As[plugins.TargetDescriber](w)
	if !isDescriber {
		return nil
	}
	info := describer.TargetInfo()
	_, keepsLedger := plugins.As[plugins.LedgerKeeper](w)
	switch d := info.Delivery; {
	case d.Visible == "":
		return errors.New("the TargetInfo has no Delivery, so the engine refuses the writer")
	case d.IsDirect() == staged(s), d.Visible == plugins.VisibleAtSeal && s.VisibleAtWrite:
		return fmt.Errorf("the writer declares that rows are visible %s, but the suite has VisibleAtWrite %t and VisibleAtSeal %t", d.Visible, s.VisibleAtWrite, s.VisibleAtSeal)
	case d.Repeat == "":
		return errors.New("the Delivery does not say what a repeated row does")
	case d.IsAtomic && d.IsDirect():
		return errors.New("the Delivery is atomic, but rows are visible before the commit")
	case d.CommitsUpsert && d.Repeat != plugins.RepeatMerges:
		return errors.New("the Delivery has CommitsUpsert, but not RepeatMerges")
	case d.MovesFiles != (info.CheckCommit != nil):
		return errors.New("the writer must have both MovesFiles and CheckCommit, or neither")
	case keepsLedger && d.Ledger == "":
		return errors.New("the writer is a LedgerKeeper, but its Delivery does not say where the ledger is")
	}
	return nil
}
