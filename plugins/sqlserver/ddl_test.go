package sqlserver

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl/sqlddltest"
)

// catalogue returns what the catalogue says about the tables parent and child.
func (s *schema) catalogue() (rows []string) {
	const ofTables = " JOIN sys.objects o ON o.object_id = %s WHERE o.schema_id = '~'::regnamespace AND o.name IN ('parent', 'child') ORDER BY 1, 2, 3"
	for _, query := range [][2]string{
		{"c.column_id, c.name, c.user_type_id, c.max_length, c.precision, c.scale, c.collation_name, c.is_nullable, c.is_identity, c.note->>'default' FROM sys.columns c", "c.object_id"},
		{"e.minor_id, e.value FROM sys.extended_properties e", "e.major_id"},
		{"i.name, k.key_ordinal, k.column_id, k.is_descending_key, i.is_unique, i.is_primary_key FROM sys.indexes i JOIN sys.index_columns k USING (index_id)", "i.object_id"},
		{"f.name, f.delete_referential_action_desc, f.update_referential_action_desc FROM sys.foreign_keys f", "f.parent_object_id"},
		{"i.increment_value, coalesce(i.last_value + i.increment_value, i.seed_value) FROM sys.identity_columns i", "i.object_id"},
	} {
		rows = append(rows, s.stored("SELECT o.name, "+query[0]+fmt.Sprintf(ofTables, query[1]))...)
	}
	return rows
}

func TestCopyHasTheCatalogueOfItsSource(t *testing.T) {
	const comment = "EXEC sys.sp_addextendedproperty N'MS_Description', N'it''s 键', N'SCHEMA', N'~', N'TABLE', N'child'"
	source := newSchema(t, "CREATE TABLE ~.parent (a int NOT NULL, b varchar(5) COLLATE Chinese_PRC_BIN2 NOT NULL, PRIMARY KEY (a, b))",
		"CREATE TABLE ~.child (id bigint IDENTITY(7, 2) PRIMARY KEY, a int NOT NULL DEFAULT -3, b varchar(5) COLLATE Chinese_PRC_BIN2, note nvarchar(5) DEFAULT N'it''s', "+
			"gone int NOT NULL DEFAULT 1, n smallint DEFAULT 2, price money, changed datetimeoffset(3) DEFAULT SYSDATETIMEOFFSET(), data varbinary(max), u uniqueidentifier)",
		"ALTER TABLE ~.child ADD CONSTRAINT link FOREIGN KEY (a, b) REFERENCES ~.parent (a, b) ON DELETE CASCADE", "CREATE UNIQUE INDEX noted ON ~.child (note, a DESC)",
		comment, comment+", N'COLUMN', N'a'", "INSERT INTO ~.parent VALUES (1, 'a')", "INSERT INTO ~.child (a, b) VALUES (1, 'a')")
	target := &schema{t: t, name: source.name + "copy"} // weft creates it
	c := &copying{schema: source, home: t.TempDir()}
	job := c.job(fmt.Sprintf(`{"weft": 1, "job": {"content": [{"tables": [{"schema": "~", "match": "*"}], "reader": {"name": "sqlserver", "parameter": %s},
		"writer": {"name": "sqlserver", "parameter": %s}}]}}`, c.settings(`"table": null`), c.settings(`"table": "~copy.{table}", "createWith": ["all"]`)))
	c.weft("run", job)
	target.equal(target.catalogue(), source.catalogue()...)
	target.equal(target.stored("TABLE ~.child"), source.stored("TABLE ~.child")...)

	source.exec("DELETE FROM ~.parent", "ALTER TABLE ~.child ALTER COLUMN [note] nvarchar(9) NULL", "ALTER TABLE ~.child ALTER COLUMN [n] int NULL",
		"ALTER TABLE ~.child ADD [added] date NULL", "ALTER TABLE ~.child DROP COLUMN gone", "INSERT INTO ~.child (note, n, added) VALUES (N'123456789', 70000, '2026-03-01')")
	c.weft("run", job)
	target.equal(target.stored("SELECT id, note, n, gone IS NULL, added FROM ~.child WHERE id > 7"), "9|123456789|70000|t|2026-03-01")
}

func TestHolds(t *testing.T) {
	for _, tt := range []struct {
		wide, narrow string
		want         bool
	}{
		{"int", "tinyint", true}, {"tinyint", "smallint", false}, {"decimal(20,0)", "bigint", true}, {"decimal(10,2)", "int", false}, {"float", "real", true},
		{"nvarchar(max)", "varchar(9)", true}, {"varchar(max)", "nvarchar(9)", false}, {"nvarchar(8)", "nvarchar(9)", false}, {"nvarchar(max)", "uniqueidentifier", false},
		{"datetime2(6)", "datetime2", false}, {"datetime2", "datetime2(3)", true}, {"varbinary(max)", "varbinary(9)", true},
	} {
		if got := newDDL(nil).Holds(tt.wide, tt.narrow); got != tt.want {
			t.Errorf("%s holds %s: %t", tt.wide, tt.narrow, got)
		}
	}
}

func TestCreatedTypesAreThoseOfTheManual(t *testing.T) {
	sqlddltest.CheckManual(t, "SQL Server", newDDL(nil))
}
