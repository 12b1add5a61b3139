package main

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig/proxy"
)

var _ = register("slots", slotCases)

// slotCases move rows from MariaDB to PostgreSQL, the same number for each slot. Relays limit each
// connection to 1 MB/s, so that the rate depends on the number of slots and not on the processors.
func slotCases(ctx context.Context, p *place) ([]testCase, error) {
	if err := p.startMySQL(ctx); err != nil {
		return nil, err
	}
	postgres, err := p.startPostgres(ctx, 0)
	if err != nil {
		return nil, err
	}
	var relays []string
	for _, server := range []string{p.database.Addr(), postgres.Addr()} {
		relay, err := proxy.Listen(server)
		if err != nil {
			return nil, err
		}
		p.closeAfterSuite(relay)
		relay.LimitRate(1_000_000)
		relays = append(relays, relay.Addr())
	}
	var cases []testCase
	for _, slots := range []int{1, 4, 8, 16} {
		source, rows := fmt.Sprint("slots", slots), p.rows/100*int64(slots)
		if err := p.loadMySQL(ctx, source, dataset.Bench(), rows); err != nil {
			return nil, err
		}
		c := testCase{name: fmt.Sprint(slots), title: fmt.Sprint("channel ", slots), rows: rows, channel: slots, before: emptyPostgres(postgres),
			reader: table("mysql", mysqlURL(relays[0]), source, ""), writer: postgresTable(relays[1], "loaded")}
		if slots > 1 {
			c.against = []string{"1"}
		}
		cases = append(cases, c)
	}
	return cases, nil
}
