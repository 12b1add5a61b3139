package mysql

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// listDefinitions returns inventory.Definitions. Only SHOW CREATE has them completely. It leaves out an object that the
// account may not see, or that has vanished meanwhile.
func listDefinitions(ctx context.Context, query inventory.Query, r inventory.Request) (list []inventory.Object, _ error) {
	statements := []string{
		"SELECT IF(table_type LIKE '%VIEW', 'VIEW', IF(table_type = 'SEQUENCE', 'SEQUENCE', 'TABLE')), table_name, table_name FROM information_schema.tables WHERE table_schema = ",
		"SELECT 'TRIGGER', event_object_table, trigger_name FROM information_schema.triggers WHERE event_object_schema = ",
		"SELECT routine_type, '', routine_name FROM information_schema.routines WHERE routine_schema = ",
		"SELECT 'EVENT', '', event_name FROM information_schema.events WHERE event_schema = ",
	}
	for _, statement := range statements {
		rows, err := query(ctx, statement+schemaOrDefault, r.Schema)
		if err != nil && wire.ServerErrorOf(err) == nil {
			return nil, err
		}
		for _, row := range rows {
			var word, table, name string
			if sqlconn.Scan(row, &word, &table, &name); r.Table != "" && !strings.EqualFold(r.Table, table) {
				continue
			}
			shown, err := sqlconn.FirstRow(query(ctx, "SHOW CREATE "+word+" "+sqlconn.Table{Schema: r.Schema, Name: name}.Quoted(quotes)))
			if err != nil && wire.ServerErrorOf(err) == nil {
				return nil, err
			}
			if at := slices.IndexFunc(shown, func(field *string) bool { return strings.HasPrefix(sqlconn.Text(field), "CREATE ") }); at >= 0 {
				list = append(list, definitionsOf(word, table, name, *shown[at])...)
			}
		}
	}
	return list, nil
}

// definitionsOf returns the objects in the answer of SHOW CREATE with a word such as TABLE.
func definitionsOf(word, table, name, sql string) []inventory.Object {
	o := inventory.Object{Kind: inventory.Routines, Name: name, Detail: sql}
	switch word {
	case "TABLE":
		return partsOfTable(table, sql)
	case "VIEW":
		o.Kind, o.Table, o.Name = inventory.Views, table, ""
	case "TRIGGER":
		o.Kind, o.Table = inventory.Triggers, table
	case "SEQUENCE":
		o.Kind = inventory.Sequences
	case "EVENT":
		o.Kind = inventory.Events
	}
	return []inventory.Object{o}
}

// partsOfTable returns a table, and a statement that adds each of its parts.
func partsOfTable(table, sql string) []inventory.Object {
	body, options := scanShown(sql).Group()
	if _, secret := options.Cut("CONNECTION", "COMMENT", "`OPTION_LIST`"); len(secret) > 0 && !strings.HasPrefix(options.Text(), "ENGINE=InnoDB") {
		sql = sql[:secret[0].Offset] // engines for remote tables keep passwords there
	}
	list := []inventory.Object{{Kind: inventory.Tables, Table: table, Detail: sql}}
	for _, item := range body.List() {
		kind, name := inventory.Columns, item.Name()
		switch {
		case item.HasPrefix("CONSTRAINT"):
			kind, name = pick.If(item.From(2).HasPrefix("CHECK"), inventory.Checks, inventory.Keys), item.From(1).Name()
		case item.HasPrefix("PRIMARY", "KEY"):
			kind = inventory.Keys
		case item.HasPrefix("KEY"):
			kind, name = inventory.Keys, item.From(1).Name()
		case item.From(1).HasPrefix("KEY"):
			kind, name = inventory.Keys, item.From(2).Name()
		}
		part := inventory.Object{Kind: kind, Table: table, Name: name, Detail: "ALTER TABLE " + quote(table) + " ADD " + item.Text()}
		list = append(list, part)
		if _, check := item.Cut("CHECK"); kind == inventory.Columns && len(check) > 0 { // MariaDB names it after its column
			part.Kind = inventory.Checks
			list = append(list, part)
		}
	}
	return list
}
