package cutover

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

const zoneKind = "time zones"

// checkZone refuses a target whose clock shows another time than that of the source, in some week of the next year.
func (c *cutover) checkZone(ctx context.Context) error {
	const weeks, week = 53, 7 * 24 * time.Hour
	var moments []int64
	for i := range time.Duration(weeks) {
		moments = append(moments, c.began.Add(i*week).Unix())
	}
	return c.withBoth(func(source sqlschema.Database, target *sqldb.Database) error {
		if source == nil || target.SchemaSystem() == nil {
			return nil
		}
		accounts := target.SchemaSystem().Accounts
		old, oldErr := source.SchemaSystem().Accounts.Zone(ctx, source.QuerySchema, c.Account.Source, moments)
		next, err := accounts.Zone(ctx, target.QuerySchema, c.Account.Target, moments)
		name, hint := "", ""
		switch err = cmp.Or(oldErr, err); {
		case err != nil && plugins.ClassOf(err) == plugins.Transient:
			return err
		case err != nil:
			name = "weft could not read them: " + err.Error()
			hint = "compare them yourself"
		case slices.Equal(old.Offsets, next.Offsets):
			return nil
		default:
			name = old.Name + " in the source, " + next.Name + " in the target"
			statement := accounts.ZoneSQL(c.tables[0].to.Database, pick.If(old.IsPortable, old.Name, "AREA/CITY"))
			hint = "now() would give new rows another time, unless the application sets its own zone. Run in the target: " + statement
			if old.IsPortable && !c.accepts(catalogues.Item{Kind: zoneKind, Name: name}) {
				c.report.TargetSQL.add(statement)
			}
		}
		c.refuseItems("zone", []catalogues.Item{{Kind: zoneKind, Name: name}}, "the servers may differ in their ", hint, "keeps them as they are")
		return ctx.Err()
	})
}
