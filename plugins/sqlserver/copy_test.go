//go:build long

package sqlserver

import (
	"fmt"
	"testing"
)

func TestCopyHasTheCatalogOfItsSource(t *testing.T) {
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
	target.equal(target.catalog(), source.catalog()...)
	target.equal(target.stored("TABLE ~.child"), source.stored("TABLE ~.child")...)

	source.exec("ALTER TABLE ~.child DROP CONSTRAINT [default 5]", "ALTER TABLE ~.child DROP CONSTRAINT [default 6]") // they hold gone and n
	source.exec("DELETE FROM ~.parent", "ALTER TABLE ~.child ALTER COLUMN [note] nvarchar(9) NULL", "ALTER TABLE ~.child ALTER COLUMN [n] int NULL",
		"ALTER TABLE ~.child ADD [added] date NULL", "ALTER TABLE ~.child DROP COLUMN gone", "INSERT INTO ~.child (note, n, added) VALUES (N'123456789', 70000, '2026-03-01')")
	c.weft("run", job)
	target.equal(target.stored("SELECT id, note, n, gone IS NULL, added FROM ~.child WHERE id > 7"), "9|123456789|70000|t|2026-03-01")
}
