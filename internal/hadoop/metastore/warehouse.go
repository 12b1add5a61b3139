package metastore

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// setting returns a value of the server's configuration; "" if it has none or does not show it.
func (c *Client) setting(ctx context.Context, key string) (string, error) {
	r, err := c.call(ctx, "get the setting "+key, method{name: "get_config_value"}, thrift.Struct{{ID: 1, Value: key}, {ID: 2, Value: ""}})
	if r.Has(1) || isRefusal(err) { // the declared exception only says that the key is hidden
		return "", nil
	}
	return r.String(0), err
}

// ExternalFolder returns the folder in which Hive creates the external tables of a database.
func (c *Client) ExternalFolder(ctx context.Context, d Database) (string, error) {
	if !d.IsOfHive3 || d.IsOfHive4 || d.HasManagedFolder {
		return d.Location, nil
	}
	root, err := c.setting(ctx, "hive.metastore.warehouse.external.dir")
	switch root = strings.TrimRight(strings.TrimSpace(root), "/"); {
	case err != nil, root == "":
		return d.Location, err
	case d.Name == "default":
		return root, nil
	}
	return root + "/" + d.Name + ".db", nil
}

// HasStrictTables reports whether the server refuses managed tables that are not transactional, as HDP 3 does.
func (c *Client) HasStrictTables(ctx context.Context) (bool, error) {
	strict, err := c.setting(ctx, "hive.strict.managed.tables")
	return strings.EqualFold(strict, "true"), err
}
