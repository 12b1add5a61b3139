package metastore

import (
	"context"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// TableKinds returns the Kind of each table of a database, by its name. A missing database has none. The server
// takes * and | in the name of the database for a pattern.
func (c *Client) TableKinds(ctx context.Context, database string) (map[string]string, error) {
	r, err := c.call(ctx, "list the tables of "+database, method{"get_table_meta", []string{metaException}},
		thrift.Struct{{ID: 1, Value: database}, {ID: 2, Value: "*"}, {ID: 3, Value: thrift.Strings()}})
	kinds := make(map[string]string)
	for _, t := range r.Structs(0) {
		if t.String(1) == database {
			kinds[t.String(2)] = t.String(3)
		}
	}
	if lacksMethod(err) { // Hive 1 lacks it
		err = c.EachTableIn(ctx, database, func(t *Table) {
			if t.Database == database {
				kinds[t.Name] = t.Kind
			}
		})
	}
	return kinds, err
}

// tablesPerCall limits the tables that one answer describes.
const tablesPerCall = 100

// EachTable passes the tables of all databases whose names match a pattern. In it * stands for any text, and | separates
// alternatives.
func (c *Client) EachTable(ctx context.Context, pattern string, visit func(*Table)) error {
	return c.eachTable(ctx, AllDatabases, pattern, visit)
}

// AllDatabases stands for the name of each database.
const AllDatabases = "*"

// EachTableIn passes the tables of a database. Like EachTable it leaves out what the user may not see.
func (c *Client) EachTableIn(ctx context.Context, database string, visit func(*Table)) error {
	return c.eachTable(ctx, database, "*", visit)
}

func (c *Client) eachTable(ctx context.Context, databases, pattern string, visit func(*Table)) error {
	names, err := c.tableNames(ctx, databases, pattern)
	if err != nil {
		return err
	}
	for _, database := range slices.Sorted(maps.Keys(names)) {
		for some := range slices.Chunk(names[database], tablesPerCall) {
			if err := c.eachNamedTable(ctx, database, some, visit); err != nil && !IsUnseen(err) {
				return err
			}
		}
	}
	return nil
}

// tableNames returns the names that match a pattern, by their databases.
func (c *Client) tableNames(ctx context.Context, databases, pattern string) (map[string][]string, error) {
	names := map[string][]string{}
	r, err := c.call(ctx, "list the tables", method{"get_table_meta", []string{metaException}},
		thrift.Struct{{ID: 1, Value: databases}, {ID: 2, Value: pattern}, {ID: 3, Value: thrift.Strings()}})
	for _, t := range r.Structs(0) {
		names[t.String(1)] = append(names[t.String(1)], t.String(2))
	}
	if !lacksMethod(err) { // Hive 1 lacks it
		return names, err
	}
	found, err := c.call(ctx, "list the databases", method{"get_databases", []string{metaException}}, thrift.Struct{{ID: 1, Value: databases}})
	if err != nil {
		return nil, err
	}
	for _, database := range found.Strings(0) {
		r, err := c.call(ctx, "list the tables of "+database, method{"get_tables", []string{metaException}},
			thrift.Struct{{ID: 1, Value: database}, {ID: 2, Value: pattern}})
		if err != nil && !IsUnseen(err) {
			return nil, err
		}
		names[database] = r.Strings(0)
	}
	return names, nil
}

func (c *Client) eachNamedTable(ctx context.Context, database string, names []string, visit func(*Table)) error {
	request := thrift.Struct{{ID: 1, Value: database}, {ID: 2, Value: thrift.Strings(names...)}, {ID: 3, Value: capabilities()}}
	m := method{"get_table_objects_by_name_req", []string{metaException, invalidOperation, unknownDatabase}}
	r, err := c.call(ctx, "get tables of "+database, m, thrift.Struct{{ID: 1, Value: request}})
	tables := r.Struct(0).Structs(1)
	if lacksMethod(err) {
		r, err = c.call(ctx, "get tables of "+database, method{"get_table_objects_by_name", m.exceptions}, request[:2])
		tables = r.Structs(0)
	}
	for _, s := range tables {
		t, err := c.tableWithRules(ctx, s)
		if err != nil {
			return err
		}
		visit(t)
	}
	return err
}
