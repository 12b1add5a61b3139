package syncrig

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// ownIdentity returns the part of the identity of t that no other table can get: its oid, or its time of creation.
func ownIdentity(d *dbrig.Database) string {
	if d.Plugin == "postgresql" {
		return d.Rows("SELECT 't'::regclass::oid")[0]
	}
	return "created " + d.Rows(`SELECT UNIX_TIMESTAMP(create_time) FROM information_schema.tables
		WHERE table_schema = DATABASE() AND table_name = 't'`)[0]
}

// storages returns a placeholder for each table, and the text by which a checkpoint knows the storage of that table.
// Do not adapt these spellings to a later program.
func storages(d *dbrig.Database) map[string]string {
	query := `SELECT substring_index(name, '/', -1), concat('table 1.', table_id) FROM information_schema.innodb_sys_tables
		WHERE substring_index(name, '/', 1) = DATABASE()`
	if d.Plugin == "postgresql" {
		query = "SELECT relname, 'files 1.' || relfilenode FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind = 'r'"
	}
	texts := map[string]string{}
	for _, row := range d.Rows(query) {
		name, text, _ := strings.Cut(row, "|")
		texts["{storage of "+name+"}"] = `"` + text + `"`
	}
	return texts
}

// creations returns "name|CREATE TABLE ..." for each table.
func creations(d *dbrig.Database) (tables []string) {
	if d.Plugin == "postgresql" {
		return d.Rows(`SELECT relname, format('CREATE TABLE %I (%s)', relname, concat_ws(', ',
			(SELECT string_agg(concat_ws(' ', quote_ident(attname), format_type(atttypid, atttypmod),
					(SELECT format('COLLATE %I', collname) FROM pg_collation WHERE oid = attcollation AND collname <> 'default'),
					CASE WHEN attnotnull THEN 'NOT NULL' END, 'DEFAULT ' || pg_get_expr(adbin, adrelid)), ', ' ORDER BY attnum)
				FROM pg_attribute LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum) WHERE attrelid = c.oid AND attnum > 0),
			(SELECT format('CONSTRAINT %I %s', conname, pg_get_constraintdef(oid)) FROM pg_constraint WHERE conrelid = c.oid AND contype = 'p')))
			|| coalesce(format(E';\nCOMMENT ON TABLE %I IS ', relname) || quote_literal(obj_description(c.oid, 'pg_class')), '')
			FROM pg_class c WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' ORDER BY 1`)
	}
	for _, name := range d.Rows("SHOW TABLES") {
		tables = append(tables, d.Rows("SHOW CREATE TABLE "+name)...)
	}
	return tables
}

// triggers returns "CREATE TRIGGER ..." for each trigger.
func triggers(d *dbrig.Database) []string {
	if d.Plugin == "postgresql" {
		return d.Rows("SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE NOT tgisinternal ORDER BY tgname")
	}
	return d.Rows(`SELECT concat_ws(' ', 'CREATE TRIGGER', trigger_name, action_timing, event_manipulation, 'ON', event_object_table,
		'FOR EACH ROW', action_statement) FROM information_schema.triggers WHERE trigger_schema = DATABASE() ORDER BY trigger_name`)
}

// literalRows returns the rows of a table as VALUES takes them.
func literalRows(d *dbrig.Database, table string) (rows []string) {
	for _, row := range dbrig.Must(d.Query("SELECT * FROM " + table))(d.T) {
		values := slices.Repeat([]string{"NULL"}, len(row))
		for i, cell := range row {
			if cell != nil {
				values[i] = "'" + strings.ReplaceAll(*cell, "'", "''") + "'"
			}
			if d.Plugin == "mysql" {
				values[i] = strings.ReplaceAll(values[i], `\`, `\\`)
			}
		}
		rows = append(rows, "("+strings.Join(values, ", ")+")")
	}
	return rows
}

// SaveTables returns the statements that make weft's own tables, and those that make t. It knows columns, primary keys,
// comments of tables, triggers and rows.
func SaveTables(d *dbrig.Database) (records, rows string) {
	for _, table := range creations(d) {
		name, script, _ := strings.Cut(table, "|")
		if values := literalRows(d, name); values != nil {
			script += fmt.Sprintf(";\nINSERT INTO %s VALUES\n%s", name, strings.Join(values, ",\n"))
		}
		if name == "t" {
			rows = script
		} else {
			records += script + ";\n"
		}
	}
	rows = strings.Join(append([]string{rows}, triggers(d)...), ";\n")
	for placeholder, text := range storages(d) {
		records = strings.ReplaceAll(records, text, placeholder)
	}
	identity := ownIdentity(d)
	return strings.NewReplacer(`'`+identity, `'{identity}`, `"`+identity, `"{identity}`).Replace(records), rows
}

// RestoreTables runs the statements of SaveTables in an empty database.
func RestoreTables(d *dbrig.Database, records, rows string) {
	d.Exec(strings.Split(rows, ";\n")...)
	records = strings.ReplaceAll(records, "{identity}", ownIdentity(d))
	d.Exec(strings.Split(strings.TrimSuffix(records, ";\n"), ";\n")...)
	for placeholder, text := range storages(d) {
		if strings.Contains(records, placeholder) {
			d.Exec(fmt.Sprintf("UPDATE _weft_checkpoint SET manifest = replace(manifest, '%s', '%s')", placeholder, text))
		}
	}
}

// tableFiles returns the two files in the working folder that have the statements of SaveTables.
func (f *StoredFolder) tableFiles(d *dbrig.Database) (records, rows string) {
	return filepath.Join(f.Dir, d.Name+"-records.sql"), filepath.Join(f.Dir, d.Name+"-rows.sql")
}

// PackTables saves the tables of a named database in the working folder.
func (f *StoredFolder) PackTables(d *dbrig.Database) {
	recordsFile, rowsFile := f.tableFiles(d)
	records, rows := SaveTables(d)
	f.writeFile(recordsFile, records)
	f.writeFile(rowsFile, rows)
}

// EditTables changes the records that PackTables has saved. edit gets them without the escapes of MySQL.
func (f *StoredFolder) EditTables(d *dbrig.Database, edit func(string) string) {
	recordsFile, _ := f.tableFiles(d)
	backslash := `\`
	if d.Plugin == "mysql" {
		backslash = `\\`
	}
	text := strings.ReplaceAll(f.readFile(recordsFile), backslash, `\`)
	f.writeFile(recordsFile, strings.ReplaceAll(edit(text), `\`, backslash))
}

// UnpackTables restores what PackTables has saved.
func (f *StoredFolder) UnpackTables(d *dbrig.Database) {
	recordsFile, rowsFile := f.tableFiles(d)
	RestoreTables(d, f.readFile(recordsFile), f.readFile(rowsFile))
}
