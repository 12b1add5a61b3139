package mysql

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

// mirrorPrivileges are those of a sync, and those with which a cut-over suspends triggers and events.
var mirrorPrivileges = slices.Concat(loadPrivileges, []string{"TRIGGER", "EVENT"})

// planMirror is sqldb.System.PlanMirror.
func planMirror(ctx context.Context, c sqldb.Conn, tables []sqlconn.Table, rehearses bool) (plan sqldb.MirrorPlan, _ error) {
	a, err := readAccount(ctx, c.Query)
	if err != nil {
		return plan, err
	}
	row, err := sqlconn.FirstRow(c.Query(ctx, "SELECT DATABASE(), CONCAT(@@read_only) NOT IN ('0', 'OFF')"))
	if err != nil {
		return plan, err
	}
	var home string
	var isReadOnly bool
	sqlconn.Scan(row, &home, &isReadOnly)
	byDatabase := map[string][]string{}
	for _, t := range tables {
		database := cmp.Or(t.Schema, home)
		byDatabase[database] = append(byDatabase[database], t.Name)
	}
	for _, database := range slices.Sorted(maps.Keys(byDatabase)) {
		grants, err := grantsForMirror(ctx, c, a, database)
		plan.Grants = append(plan.Grants, grants...)
		if err == nil && plan.Grants == nil && (rehearses || isReadOnly) { // some accounts may write in a read-only server
			scratch := quote(database) + "." + sqlschema.ScratchName
			err = sqldb.ExecAll(ctx, c, "CREATE TABLE IF NOT EXISTS "+scratch+" (id int PRIMARY KEY)", "DROP TABLE "+scratch)
		}
		if err == nil {
			err = planEngines(ctx, c, &plan, database, byDatabase[database], rehearses && plan.Grants == nil)
		}
		if err != nil {
			return plan, err
		}
	}
	return plan, nil
}

// grantsForMirror also covers the triggers and events of a database, which must come back with their definers.
func grantsForMirror(ctx context.Context, c sqldb.Conn, a *account, database string) ([]string, error) {
	grants := a.grantOn(database, mirrorPrivileges...)
	row, err := sqlconn.FirstRow(c.Query(ctx, "SELECT COUNT(*) > 0, SUM(definer <> CURRENT_USER()) > 0 OR EXISTS (SELECT 1 FROM information_schema.events "+
		"WHERE event_schema = ? AND status = 'ENABLED' AND definer <> CURRENT_USER()) FROM information_schema.triggers WHERE trigger_schema = ?", database, database))
	var hasTriggers, hasOtherDefiner bool
	if sqlconn.Scan(row, &hasTriggers, &hasOtherDefiner); hasTriggers {
		grants = append(grants, a.grantTrust()...)
	}
	if !hasOtherDefiner {
		return grants, err
	}
	more, err := a.grantDefiner(ctx, c.Query)
	return append(grants, more...), err
}

// planEngines adds the change for each of some tables whose engine has no transactions.
func planEngines(ctx context.Context, c sqldb.Conn, plan *sqldb.MirrorPlan, database string, names []string, rehearses bool) error {
	rows, err := c.Query(ctx, "SELECT table_name, engine FROM information_schema.tables WHERE table_schema = ? AND engine <> 'InnoDB' ORDER BY 1", database)
	for _, row := range rows {
		t, engine := sqlconn.Table{Schema: database, Name: sqlconn.Text(row[0])}, sqlconn.Text(row[1])
		if !slices.Contains(names, t.Name) || serverfacts.EngineNamed(engine).AllowsStaging {
			continue
		}
		const hint = "change that table, or cut over without --reverse"
		if !serverfacts.EngineNamed(engine).KeepsOwnRows() {
			return sqlconn.Fatal("", plugins.ReasonConfig, hint, "table %s has the engine %s, which keeps its rows elsewhere", t, engine)
		}
		shown, err := showTable(ctx, c.Query, t, family{})
		if err != nil {
			return err
		}
		clauses := " ENGINE = InnoDB ROW_FORMAT = DEFAULT /*M! TRANSACTIONAL = DEFAULT PAGE_CHECKSUM = DEFAULT */"
		if column := shown.groupCounter(); column != "" {
			clauses += ", ADD KEY " + quote(counterIndex) + " (" + quote(column) + ")"
		}
		plan.Changes = append(plan.Changes, "ALTER TABLE "+t.Quoted(quotes)+clauses)
		plan.Changed = append(plan.Changed, t.Name)
		if !rehearses {
			continue
		}
		scratch := quote(database) + "." + sqlschema.ScratchName
		drop := "DROP TABLE IF EXISTS " + scratch
		err = sqldb.ExecAll(ctx, c, drop, "CREATE TABLE "+scratch+" LIKE "+t.Quoted(quotes), "ALTER TABLE "+scratch+clauses)
		if err = cmp.Or(err, sqldb.ExecAll(ctx, c, drop)); err != nil {
			return sqlconn.Fatal("", plugins.ReasonConfig, hint, "table %s cannot become one of InnoDB: %w", t, err)
		}
	}
	return err
}
