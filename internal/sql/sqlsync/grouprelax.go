package sqlsync

import (
	"context"
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// errOrphanInSource says that a row and its missing parent have both been read again.
var errOrphanInSource = errors.New("the job does not find it in the source")

// orphansError ends a try of a group, so that a foreign key of weft's can go.
type orphansError struct {
	child *Syncer
	key   string
}

func (e *orphansError) Error() string {
	return "the source has rows that violate the foreign key " + e.key
}

// findOrphansOfSource returns an orphansError for a key of weft's that does not hold in the rows of the source.
// The engine plans the tables again if the source has changed its keys.
func (g *group) findOrphansOfSource(ctx context.Context) error {
	for _, l := range g.foreignKeys {
		if !errors.Is(l.unmended, errOrphanInSource) || !l.mustHold() && !l.IsPlanned {
			continue
		}
		sy := l.from.syncer
		if !sy.migrator.MayRelax() || !sy.Config.Sync.Removes() {
			continue
		}
		d := sy.db.DDLOn(g.session)
		for _, k := range sy.migrator.Plan.Made.Design.ForeignKeys {
			if d.IsNamedAs(l.Name, k.Name) && !d.Dialect.Traits().ForeignKeysInCreate && !strings.Contains(k.Deferral, "NOT ") { // NOT VALID, NOT ENFORCED
				if source, ok := g.Source.(interface{ HasSchemaChanged(context.Context) bool }); ok && source.HasSchemaChanged(ctx) {
					return nil
				}
				return &orphansError{child: sy, key: k.Name}
			}
		}
	}
	return nil
}

func (sy *Syncer) blameOrphans(e *orphansError) *sqlddl.Relaxation {
	if e.child != sy {
		return nil
	}
	return new(sy.migrator.Plan.Made.Design.NewRelaxation(sqlddl.OfForeignKey, e.key, "the job reads a row whose parent it does not find in the source"))
}

// runRelaxing runs the transaction of a group. If an index or a constraint of weft's refuses valid rows, it drops that and runs
// again.
func (g *group) runRelaxing(ctx context.Context) error {
	for {
		failure := g.run(ctx)
		if failure == nil || errors.Is(failure, plugins.ErrGroupIncomplete) {
			return failure
		}
		if isRelaxed, err := g.relax(ctx, failure); !isRelaxed {
			return err
		}
	}
}

// relax widens or drops what has failed the transaction of a group in one of its tables. Otherwise it returns that failure.
func (g *group) relax(ctx context.Context, failure error) (isRelaxed bool, err error) {
	for _, sy := range g.syncers {
		isRelaxed, err = sy.migrator.RelaxAfter(ctx, func(ctx context.Context, failure error) (*sqlddl.Relaxation, error) {
			if orphans, ok := errors.AsType[*orphansError](failure); ok {
				return sy.blameOrphans(orphans), nil
			}
			return sy.migrator.BlameChanges(ctx, failure, len(g.syncers) > 1)
		}, failure)
		if sy.db.ReleaseSession(); isRelaxed || err != failure {
			break
		}
	}
	return isRelaxed, err
}
