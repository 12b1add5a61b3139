package mysql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// tableSource implements plugins.TableSource.
type tableSource struct{}

// List implements plugins.TableSource.
func (tableSource) List(ctx context.Context, config plugins.Config, setup plugins.Setup, schema string) ([]plugins.Table, error) {
	c := *config.(*Config)
	c.Config = c.ForListing()
	return sqlread.ListTables(ctx, NewReader, &c, setup, schema)
}

// Select implements plugins.TableSource.
func (tableSource) Select(config plugins.Config, tables []plugins.Table) (plugins.Edits, error) {
	return config.(*Config).SelectTables(system, nil, tables)
}

// ListSchema implements sqlread.SchemaLister. MariaDB's sequences are not listed. MariaDB also hides a table in the last
// moment of an ALTER TABLE that rebuilds it. A job's first run cannot notice that, and the next run takes the table as new.
func (r *Reader) ListSchema(ctx context.Context, endpoint int, schema string) ([]plugins.Table, error) {
	conn, err := r.catalogConn(ctx, endpoint)
	if err != nil {
		return nil, err
	}
	if schema == "" {
		if schema, err = sqlconn.FirstValue(conn.query(ctx, "SELECT DATABASE()")); err != nil {
			return nil, err
		}
	}
	if schema == "" {
		return nil, sqlconn.Fatal("", plugins.ReasonConfig, "add it to the URL, as in mysql://host/shop", "no database is named")
	}
	return sqlread.ScanTables(conn.query(ctx, "SELECT table_schema, table_name, table_rows, data_length, table_type LIKE '%VIEW' "+
		"FROM information_schema.tables WHERE table_schema = ? AND table_type NOT IN ('SEQUENCE', 'TEMPORARY')", schema))
}

// targetOf implements plugins.TableTarget. MySQL has no usual case, so names stay as they are.
func targetOf(config plugins.Config, t plugins.Table) (plugins.Edits, string, error) {
	return config.(*WriterConfig).Target(system, sqlconfig.TargetNames{MaxCharacters: writerSystem.NameLimit}, t)
}

var _ plugins.AbsenceProver = (*Reader)(nil)

// IsAbsent implements plugins.AbsenceProver. The server calls a table missing only if the account could read it.
func (r *Reader) IsAbsent(ctx context.Context, schema, table string) (bool, error) {
	return r.ProbeAbsence(ctx, schema, table)
}
