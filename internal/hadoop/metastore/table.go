package metastore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// The kinds of tables (TableType).
const (
	External = "EXTERNAL_TABLE"
	Managed  = "MANAGED_TABLE"
	View     = "VIRTUAL_VIEW"
)

// Table is a table in the metastore.
type Table struct {
	Database, Name string
	// Owner is the user who owns the table.
	Owner string
	// Kind is External, Managed, View or another TableType.
	Kind          string
	Storage       Storage
	PartitionKeys []Column
	Parameters    map[string]string
	// Query is the SELECT of a view.
	Query string
	// IsCut says that AlterColumns has stopped between its two steps, so that Hive lacks the last columns. Storage has all
	// of them, and AlterTable brings them back.
	IsCut bool

	raw thrift.Struct
}

// Created returns when the table was created, in seconds since 1970.
func (t *Table) Created() int64 { return t.raw.Int(tableCreated) }

// The numbers of the fields of Table.
const (
	tableName, tableDatabase, tableOwner, tableCreated       = 1, 2, 3, 4
	tableStorage, tableKeys, tableParameters                 = 7, 8, 9
	tableID                                                  = 25
	tableQuery                                               = 11
	tableKind                                          int16 = 12
)

// String returns "database.table".
func (t *Table) String() string { return t.Database + "." + t.Name }

// Transactional reports whether only Hive may write the files of the table (ACID).
func (t *Table) Transactional() bool { return strings.EqualFold(t.Parameters["transactional"], "true") }

// IsOfHive4 reports whether the server is Hive 4 or later, or CDP, which has most of its changes. Only these send the
// id of a table.
func (t *Table) IsOfHive4() bool { return t.raw.Has(tableID) }

func tableOf(s thrift.Struct) *Table {
	t := &Table{Database: s.String(tableDatabase), Name: s.String(tableName), Owner: s.String(tableOwner), Kind: s.String(tableKind),
		Storage: storageOf(s.Struct(tableStorage)), PartitionKeys: columnsOf(s.Structs(tableKeys)),
		Parameters: s.StringMap(tableParameters), Query: s.String(tableQuery), raw: s}
	t.restoreColumns()
	return t
}

func (t *Table) encode() thrift.Struct {
	raw := t.raw
	if raw == nil {
		raw = thrift.Struct{{ID: tableCreated, Value: int32(time.Now().Unix())}}
	}
	return raw.With(tableName, t.Name).With(tableDatabase, t.Database).With(tableOwner, t.Owner).With(tableStorage, t.Storage.encode()).
		With(tableKeys, encodeColumns(t.PartitionKeys)).With(tableParameters, thrift.StringMap(t.Parameters)).With(tableKind, t.Kind)
}

// Database is a database in the metastore.
type Database struct {
	Name string
	// Location is its folder. Before Hive 4 external tables may belong elsewhere; see ExternalFolder.
	Location string
	// IsOfHive3 says that the server is Hive 3 or later. Only these send the catalog of a database.
	IsOfHive3 bool
	// IsOfHive4 says that the server is Hive 4 or later. Only these send the type of a database.
	IsOfHive4 bool
	// HasManagedFolder says that managed tables have another folder, and Location is that of the external ones.
	HasManagedFolder bool
}

// Database returns a database. The error wraps ErrNotFound if there is none.
func (c *Client) Database(ctx context.Context, name string) (Database, error) {
	m := method{"get_database", []string{noSuchObject, metaException}}
	r, err := c.call(ctx, "get database "+name, m, thrift.Struct{{ID: 1, Value: name}})
	if err != nil {
		return Database{}, err
	}
	s := r.Struct(0)
	return Database{Name: s.String(1), Location: s.String(3), IsOfHive3: s.Has(8), IsOfHive4: s.Has(11), HasManagedFolder: s.Has(10)}, nil
}

// capabilities returns those of this client. Without INSERT_ONLY_TABLES the server refuses to describe such a table.
func capabilities() thrift.Struct {
	return thrift.Struct{{ID: 1, Value: &thrift.List{Elem: thrift.TypeI32, Items: []thrift.Value{int32(2)}}}}
}

// Table returns a table. The error wraps ErrNotFound if there is none.
func (c *Client) Table(ctx context.Context, database, name string) (*Table, error) {
	op := fmt.Sprintf("get table %s.%s", database, name)
	exceptions := []string{metaException, noSuchObject}
	request := thrift.Struct{{ID: 1, Value: database}, {ID: 2, Value: name}}
	r, err := c.call(ctx, op, method{"get_table_req", exceptions}, thrift.Struct{{ID: 1, Value: request.With(3, capabilities())}})
	if err == nil {
		return c.tableWithRules(ctx, r.Struct(0).Struct(1))
	}
	if !lacksMethod(err) {
		return nil, err
	}
	if r, err = c.call(ctx, op, method{"get_table", exceptions}, request); err != nil {
		return nil, err
	}
	return c.tableWithRules(ctx, r.Struct(0))
}

// tableWithRules is tableOf with what only the server's release tells.
func (c *Client) tableWithRules(ctx context.Context, s thrift.Struct) (*Table, error) {
	t := tableOf(s)
	return t, c.noteJSONRules(ctx, &t.Storage)
}

// EnsureTable creates a table if there is none with this name: an external one, unless its Kind is
// Managed. It returns the table in the metastore and does not compare it with want. After creating
// the table it reads it again, because the answer of the server may be lost.
func (c *Client) EnsureTable(ctx context.Context, want *Table) (*Table, error) {
	got, err := c.Table(ctx, want.Database, want.Name)
	if !errors.Is(err, ErrNotFound) {
		return got, err
	}
	made := *want
	made.Kind, made.Parameters = External, map[string]string{"EXTERNAL": "TRUE"} // without it Hive 3 and later create a managed table
	if want.Kind == Managed {
		made.Kind, made.Parameters = Managed, map[string]string{}
	}
	maps.Copy(made.Parameters, want.Parameters)
	m := method{"create_table", []string{alreadyExists, invalidObject, metaException, noSuchObject}}
	_, err = c.call(ctx, "create table "+want.String(), m, thrift.Struct{{ID: 1, Value: made.encode()}})
	if err != nil && !errors.Is(err, ErrExists) {
		return nil, err
	}
	return c.Table(ctx, want.Database, want.Name)
}

// AlterTable replaces the table that has the same name. Get it with Table and change its
// fields. Parameters contains statistics (numRows, totalSize).
func (c *Client) AlterTable(ctx context.Context, t *Table) error {
	return c.alterTable(ctx, t, keepStatistics())
}

// AlterTableIf is AlterTable for a table whose parameter must still have a value. Only Hive 2.3.10 and 4 check that.
func (c *Client) AlterTableIf(ctx context.Context, t *Table, key, value string) error {
	wanted := map[string]string{"DO_NOT_UPDATE_STATS": "true", "expected_parameter_key": key, "expected_parameter_value": value}
	return c.alterTable(ctx, t, thrift.Struct{{ID: 1, Value: thrift.StringMap(wanted)}})
}

func (c *Client) alterTable(ctx context.Context, t *Table, environment thrift.Struct) error {
	m := method{"alter_table_with_environment_context", []string{invalidOperation, metaException}}
	_, err := c.call(ctx, "alter table "+t.String(), m,
		thrift.Struct{{ID: 1, Value: t.Database}, {ID: 2, Value: t.Name}, {ID: 3, Value: t.encode()}, {ID: 4, Value: environment}})
	return err
}

// DropTable drops a table, which may be missing. withFiles lets the server remove the folder of a managed one.
func (c *Client) DropTable(ctx context.Context, t *Table, partitions int, withFiles bool) error {
	_, err := c.callWithin(ctx, c.timeFor(partitions), "drop table "+t.String(), method{"drop_table", []string{noSuchObject, metaException}},
		thrift.Struct{{ID: 1, Value: t.Database}, {ID: 2, Value: t.Name}, {ID: 3, Value: withFiles}})
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	return err
}
