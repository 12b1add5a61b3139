package logsync

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// A comparison repairs drift together with the changes of the source. weft can tell the two apart if the source has had no
// change, from the old position of the table to the end of the comparison.

// noteEqual remembers the position of a table, unless something else could explain a difference.
func (s *Sync) noteEqual(t table, part *changelog.Part, stored tablesync.Position) {
	p := cmp.Or(stored.Former, &stored)
	isUnchanged := p.Log.Job == s.digest && p.HasSource(part.TableState)
	hasAllRows := p.DirtyRows == nil && !p.LacksRows && len(t.spec.Transforms) == 0
	isCounted := stored.Audit.Unrepaired+stored.Audit.Differing > 0 || stored.Audit.NeedsComparison != ""
	if isUnchanged && hasAllRows && !isCounted && t.job.TakesStream() && !t.isTopic {
		s.equalAt[t.name] = *p
	}
}

// CountDrift takes the rows that comparisons have changed, by their tables. It adds those that were drift to the audit,
// and returns the new states. It precedes Finish, which frees the log.
func (s *Sync) CountDrift(ctx context.Context, repaired map[string]int64) (map[string]audit.Progress, error) {
	quiet := maps.Clone(s.equalAt)
	maps.DeleteFunc(quiet, func(name string, _ tablesync.Position) bool { return repaired[name] == 0 })
	if len(quiet) == 0 {
		return nil, nil
	}
	changed, err := s.ChangedTables(ctx, quiet)
	found := map[string]audit.Progress{}
	for _, t := range s.tables {
		if _, isQuiet := quiet[t.name]; !isQuiet || err != nil || slices.Contains(changed, t.name) {
			continue
		}
		rows := repaired[t.name]
		err = s.withTarget(t, func(target tablesync.Target) error {
			state, isAdded, err := target.AddRepairedDrift(ctx, rows)
			if isAdded && err == nil {
				found[t.name] = audit.Progress{State: state, Counts: audit.Counts{Drifted: rows, Repaired: rows}}
				s.o.Log.Warn(fmt.Sprintf("drift in %s: a comparison has repaired %s", cmp.Or(t.name, t.shards[0].Name), phrase.Plural(int(rows), "row")),
					"subject", job.SubjectAudit, "hint", "find out who has edited the target, or what has bypassed the log")
			}
			return err
		})
	}
	return found, err
}
