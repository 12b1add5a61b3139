package increment

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
)

// A target may get another address too. Its ledger shows that it has the rows up to a position. So a position that comes
// from there gets the address of the run. A position that the state folder has already gets it only from the same running
// server, because a clone has the ledger too, and must not take the position away from its original.

// identifyTarget sets Stream.TargetID. A server that does not answer has no id.
func (s *search) identifyTarget(ctx context.Context, t *jobledger.Target) {
	resources := t.Resources()
	if len(resources) != 1 || len(s.Stream.Target.Servers) == 0 || s.Stream.TargetFile != "" {
		return
	}
	if site, err := s.Servers.Identify(ctx, resources[0]); err == nil && len(site.IDs) > 0 {
		s.Stream.TargetID = checkpoint.Digest(site.IDs)
	}
}

// atThisTarget returns a position with the address that the run has for its target. useStoredSpelling does that for files.
func (l *ledgerPositions) atThisTarget(p checkpoint.Position) checkpoint.Position {
	if l.stream.TargetFile == "" {
		p.Stream = new(*p.Stream)
		p.Stream.Target.Servers = l.stream.Target.Servers
	}
	return p
}

// followTarget changes the address of the target in a cached position, if the ledger has its newest run.
func (l *ledgerPositions) followTarget(ctx context.Context, inLedger ledgerPosition, cached checkpoint.Position) error {
	was := cached.Stream
	hasMoved := was.TargetID != "" && was.TargetID == l.stream.TargetID && !slices.Equal(was.Target.Servers, l.stream.Target.Servers)
	if !hasMoved || l.target.Plan != nil || !hasRun(inLedger.History, cached.History[len(cached.History)-1]) {
		return nil
	}
	return l.root.SetPosition(ctx, l.target.Spec.Name, l.sourceKey, l.atThisTarget(cached))
}
