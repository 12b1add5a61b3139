package mysql

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// processSQL names a running server. A clone in another container may have the same host name, port and ids. But
// UUID_SHORT has the time of the start, and the end of a UUID has a number that was drawn after it.
const processSQL = "SELECT CONCAT_WS(' ', @@port, @@server_id, HEX(@@hostname), UUID_SHORT() >> 24, HEX(SUBSTRING(UUID(), 20))), VERSION()"

// These columns of SHOW SLAVE STATUS have the same place in all versions. Only MySQL has the last one.
const (
	statusSourceHost      = 1
	statusSourcePort      = 3
	statusAppliedFile     = 9
	statusIsApplying      = 11
	statusAppliedPosition = 21
	statusSourceID        = 39
	statusSourceUUID      = 40
)

// siteQuery asks a server who it is.
type siteQuery sqlconn.RowQuery

// row is empty if the server lacks the feature, or the account the privilege.
func (q siteQuery) row(ctx context.Context, query string) ([]string, error) {
	row, err := q(ctx, query)
	if wire.ServerErrorOf(err) != nil {
		return nil, nil
	}
	return sqlconn.Texts(row), wire.WrapError("ask the server who it is", err)
}

// identifySite is sqlconn.System.Identify. An upstream is a condition that holds on the primary.
func identifySite(ctx context.Context, query sqlconn.RowQuery) (plugins.Site, error) {
	q := siteQuery(query)
	process, err := q.row(ctx, processSQL)
	if len(process) != 2 {
		return plugins.Site{}, err
	}
	site := plugins.Site{IDs: process[:1], Feeds: q.feeds, IsOfServer: true}
	server := serverfacts.FlavorOf(process[1])
	if server.Product != "mariadb" {
		if site.Lineage, err = q.row(ctx, "SELECT @@server_uuid"); err != nil {
			return site, err
		}
	}
	status, err := q.row(ctx, cmp.Or(server.ShowReplicaStatus, "SHOW SLAVE STATUS"))
	if len(status) <= statusSourceUUID || status[statusIsApplying] != "Yes" {
		return site, err
	}
	upstream := fmt.Sprintf("HEX(@@server_uuid) = '%X'", status[statusSourceUUID])
	site.Follows = []string{status[statusSourceUUID]}
	if server.Product == "mariadb" {
		site.Follows = []string{"mysql://" + strings.ToLower(net.JoinHostPort(status[statusSourceHost], status[statusSourcePort]))}
		// Many servers have the same id. The primary also has a replica, and an event at the replica's position.
		position, _ := strconv.ParseUint(status[statusAppliedPosition], 10, 64)
		id, _ := strconv.ParseUint(status[statusSourceID], 10, 64)
		upstream = fmt.Sprintf("IF(@@server_id = %d AND %s, BINLOG_GTID_POS(X'%X', %d) IS NOT NULL, FALSE)",
			id, hasReplicaSQL, status[statusAppliedFile], position)
	}
	site.Upstreams = []string{upstream}
	return site, nil
}

const hasReplicaSQL = "(SELECT variable_value > 0 FROM information_schema.global_status WHERE variable_name = 'SLAVES_CONNECTED')"

func (q siteQuery) feeds(ctx context.Context, upstream string) (bool, error) {
	row, err := q.row(ctx, "SELECT "+upstream+", VERSION()")
	if len(row) != 2 || row[0] != "1" {
		return false, err
	}
	// A copy of the disk keeps server_uuid. It differs in that it has no replica, which not each account may see.
	isNew := strings.Contains(serverfacts.FlavorOf(row[1]).ShowReplicaStatus, "REPLICA")
	replica, err := q(ctx, pick.If(isNew, "SHOW REPLICAS", "SHOW SLAVE HOSTS"))
	if wire.ServerErrorOf(err) != nil {
		return true, nil
	}
	return replica != nil, wire.WrapError("list the replicas", err)
}
