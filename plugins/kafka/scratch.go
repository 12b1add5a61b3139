package kafka

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.ScratchTarget = (*writer)(nil)

// Scratch implements plugins.ScratchTarget. A run creates a topic only if its job has the setting partitions.
func (w *writer) Scratch(ctx context.Context, _ string) (func(context.Context) error, error) {
	config := *w.config
	config.Partitions = max(config.Partitions, 1)
	w.config = &config
	return w.removeWithLedger, w.createTopic(ctx)
}

func (w *writer) removeWithLedger(ctx context.Context) error {
	store := w.ledgerStore()
	_, err := store.catchUp(ctx, 0)
	if err != nil && !errors.Is(err, ledger.ErrUnusable) {
		return errors.Join(err, w.removeTopic(ctx))
	}
	if _, err := store.topic(ctx); err != nil { // no run could create it
		return w.removeTopic(ctx)
	}
	return errors.Join(w.removeTopic(ctx), store.removeTopic(ctx))
}

var errStillListed = errors.New("the broker still lists it")

// removeTopic waits until the topic is gone. The controller answers before the brokers have learned of the removal.
func (s *session) removeTopic(ctx context.Context) error {
	if _, err := s.admin.DeleteTopic(ctx, s.Topic); err != nil {
		return s.failure("remove", err)
	}
	err := patience.Do(ctx, func(err error) bool { return errors.Is(err, errStillListed) }, func() error {
		if _, err := s.topic(ctx); plugins.ReasonOf(err) == plugins.ReasonNotFound {
			return nil
		}
		return errStillListed
	})
	return s.failure("remove", err)
}
