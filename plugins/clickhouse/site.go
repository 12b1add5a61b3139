package clickhouse

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/plugins"
)

func (c *client) resources() []plugins.Resource {
	if c.Table == "" {
		return nil
	}
	return []plugins.Resource{{Dataset: plugins.Dataset{Namespace: "clickhouse://" + c.server(), Name: c.Database + "." + c.Table},
		Servers: []string{c.server()}, Database: c.Database, Table: c.Table, Identify: c.identify}}
}

// identify names the running server and the file of the table. A clone may differ only in the time of its start.
func (c *client) identify(ctx context.Context) (plugins.Site, error) {
	return c.identifyTable(ctx, c.Database, c.Table)
}

func (c *client) identifyTable(ctx context.Context, database, table string) (site plugins.Site, _ error) {
	rows, err := c.ask(ctx, "SELECT hostName(), metadata_path, toInt64(now()) - uptime() FROM system.tables WHERE database = %s AND name = %s",
		literal(database), literal(table))
	if len(rows) == 0 {
		return site, err
	}
	host, file, started := rows[0][0], rows[0][1], integer(rows[0][2])
	for second := started - 1; second <= started+1; second++ { // both clocks are rounded
		site.IDs = append(site.IDs, fmt.Sprintln(host, file, second))
	}
	return site, err
}
