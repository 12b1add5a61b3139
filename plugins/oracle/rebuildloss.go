package oracle

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

const ofTable = "owner = :b1 AND table_name = :b2"

// protections find what forbids a rebuild, because the copy would reveal values or lose their history.
var protections = []string{
	"SELECT 'a security policy' FROM all_policies WHERE object_owner = :b1 AND object_name = :b2",
	"SELECT 'a redaction policy' FROM redaction_policies WHERE object_owner = :b1 AND object_name = :b2",
	"SELECT 'an encrypted column' FROM all_encrypted_columns WHERE " + ofTable,
	"SELECT 'a flashback archive' FROM user_flashback_archive_tables WHERE owner_name = :b1 AND table_name = :b2",
}

// losses find what the copy does not get.
var losses = []string{
	"SELECT 'trigger ' || trigger_name FROM all_triggers WHERE table_owner = :b1 AND table_name = :b2",
	"SELECT DISTINCT 'its partitions' FROM all_tab_partitions WHERE table_owner = :b1 AND table_name = :b2",
	"SELECT 'its organization as an index' FROM all_tables WHERE iot_type IS NOT NULL AND " + ofTable,
	"SELECT DISTINCT 'its supplemental logging' FROM all_log_groups WHERE " + ofTable,
	"SELECT 'audit policy ' || policy_name FROM all_audit_policies WHERE object_schema = :b1 AND object_name = :b2",
	"SELECT 'the unusable index ' || index_name FROM all_indexes WHERE status = 'UNUSABLE' AND table_owner = :b1 AND table_name = :b2",
	"SELECT 'the state of constraint ' || k.constraint_name FROM all_constraints k WHERE k.constraint_type <> 'R' " +
		"AND (k.status <> 'ENABLED' OR k.validated <> 'VALIDATED' OR k.deferrable = 'DEFERRABLE') AND " + ofTable,
	"SELECT 'the grants that only its owner sees' FROM all_tables WHERE owner <> SYS_CONTEXT('USERENV', 'SESSION_USER') AND " + ofTable,
	"SELECT DISTINCT 'any foreign key of ' || grantee FROM all_tab_privs WHERE privilege = 'REFERENCES' AND table_schema = :b1 AND table_name = :b2",
	"SELECT DISTINCT 'any foreign key of ' || grantee FROM all_col_privs WHERE privilege = 'REFERENCES' AND table_schema = :b1 AND table_name = :b2",
}

// findAll joins the answers to some queries. It skips a view that the server lacks, or hides from the account.
func (o object) findAll(ctx context.Context, queries ...string) (string, error) {
	var all []string
	for _, query := range queries {
		found, err := sqlconn.FirstColumn(o.query(ctx, query))
		if err != nil && !isTableMissing(err) {
			return "", err
		}
		all = append(all, found...)
	}
	return strings.Join(all, ", "), nil
}

// findLoss is sqldb.Rebuilder.FindLoss.
func findLoss(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	o, err := resolve(ctx, c.Query, t)
	if err != nil {
		return "", err
	}
	schema, err := sqlconn.FirstValue(c.Query(ctx, "SELECT "+ownerSQL+" FROM dual", t.Schema))
	if err != nil {
		return "", err
	}
	if o.Name != t.Name || o.Schema != schema {
		return "", misconfigured("name the table "+o.String()+" in the job", "weft cannot rebuild a table through the synonym %s", t)
	}
	protection, err := o.findAll(ctx, protections...)
	if err != nil {
		return "", err
	}
	if protection != "" {
		return "", protectedError(t, protection)
	}
	if err := o.refuseViewLog(ctx); err != nil {
		return "", err
	}
	return o.findAll(ctx, losses...)
}

// refuseViewLog refuses a table with a materialized view log. The server does not rename such a table (ORA-26563).
func (o object) refuseViewLog(ctx context.Context) error {
	log, err := o.findAll(ctx, "SELECT master FROM all_mview_logs WHERE log_owner = :b1 AND master = :b2")
	if err != nil || log == "" {
		return err
	}
	return sqlconn.Fatal("", plugins.ReasonSchema,
		"run DROP MATERIALIZED VIEW LOG ON "+o.Quoted(quotes)+", and then the job. Afterwards create the log again, and refresh its views completely",
		"weft cannot rebuild table %s: it has a materialized view log", o.Table)
}

func protectedError(t sqlconn.Table, protection string) error {
	return sqlconn.Fatal("", plugins.ReasonSchema, "remove that for one run, or copy the rows into a new table",
		"weft cannot rebuild table %s: it has %s", t, protection)
}

// refuseRedacted finds a redaction policy that the dictionary hides. The server lets no ordinary account copy its columns.
func (t *tableCopy) refuseRedacted(ctx context.Context) error {
	const redactedObject = 28081
	err := sqldb.ExecAll(ctx, t.conn, "CREATE TABLE "+t.name+" AS SELECT * FROM "+t.old.Quoted(quotes)+" WHERE 1 = 0",
		"DROP TABLE "+t.name+" PURGE")
	if hasCode(err, redactedObject) {
		return protectedError(t.old.Table, "a redaction policy")
	}
	return err
}

// checkLinks reports the foreign keys that were not dropped for the rebuild, such as disabled ones.
func (t *tableCopy) checkLinks(ctx context.Context) error {
	keys, err := readForeignKeys(ctx, t.old.queryFunc, sqlcatalog.KeysTouching(t.old.Table, 0))
	if err != nil || len(keys) == 0 {
		return err
	}
	var names []string
	for _, k := range keys {
		names = append(names, k.Name)
	}
	return t.Lose("the foreign key "+strings.Join(names, ", "), "it would stay with the old table")
}
