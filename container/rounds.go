package container

import (
	"context"

	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

// RunRounds is Run for a repeated run. It asks the master for a round, works for that, calls afterRound, and asks again.
func RunRounds(ctx context.Context, o Options, afterRound func()) error {
	idle := &slot{o: &o}
	for {
		a, err := idle.next(ctx)
		if err != nil || a.Directive == umbilical.Stop {
			return err
		}
		if a.Round == "" {
			continue
		}
		if o.Renew != nil {
			if o.Spec, err = o.Renew(ctx, o.Spec); err != nil {
				return err
			}
		}
		round := o
		round.Run, round.Folder = a.Round, o.Folder.OfRound(a.Round)
		if round.Spec, err = round.Folder.WithOwnDates(ctx, o.Spec); err != nil {
			return err
		}
		if err := Run(ctx, round); err != nil {
			return err
		}
		afterRound()
	}
}
