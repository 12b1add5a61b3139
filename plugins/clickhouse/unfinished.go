package clickhouse

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/ledger"
)

// An append that is interrupted in its commit leaves a part of its rows in the target. A table marks that state, and
// its only column has the name of the run.

func (w *writer) markSuffix() string {
	sum := sha256.Sum256([]byte(w.Table))
	return fmt.Sprintf("commits_%x", sum[:8])
}

func (w *writer) markCommit(ctx context.Context) error {
	return w.exec(ctx, "CREATE TABLE IF NOT EXISTS %s (%s UInt8) ENGINE = Memory", w.ownTable(w.markSuffix()), identifier(w.setup.Run))
}

var _ ledger.CommitFinder = (*writer)(nil)

// FindStoppedCommit implements ledger.CommitFinder. It also reports a mark to a run that replaces the rows, because the other
// run would add its rest afterwards. A mark does not tell whether its run is alive, so a run that has moved its rows goes on.
func (w *writer) FindStoppedCommit(ctx context.Context, step ledger.Step) (*ledger.StoppedCommit, error) {
	if step == ledger.AtCommit || w.state.lacksStaging(func(name string) bool { return strings.HasSuffix(name, w.markSuffix()) }) {
		return nil, nil
	}
	if err := w.connect(ctx); err != nil {
		return nil, err
	}
	marks, err := w.ask(ctx, "SELECT table, name FROM system.columns WHERE database = %s AND table LIKE %s",
		literal(w.Database), literal(stagingPrefix+"%"+w.markSuffix()))
	for _, mark := range marks {
		table, run := mark[0], mark[1]
		if table == w.ownTable(w.markSuffix()) || step == ledger.AtCheck && run == w.setup.Run {
			continue
		}
		undo := "delete its rows and drop the tables " + strings.TrimSuffix(table, w.markSuffix()) + "*"
		return &ledger.StoppedCommit{Run: run, Target: w.subject(), Undo: undo,
			WhyByHand: "ClickHouse merges their parts with those of other rows"}, nil
	}
	return nil, err
}
