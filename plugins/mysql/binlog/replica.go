package binlog

import (
	"cmp"
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// checkReplicated accepts a server that logs the rows of other servers, or that shows that it gets none.
func (l *Log) checkReplicated(ctx context.Context) error {
	const hint = "name its primary, or restart it with log_slave_updates. If it has been promoted, remove its source with RESET SLAVE ALL"
	refusal := func(hint, what string) error {
		return sqlconn.Fatal("", plugins.ReasonConfig, hint, "the server %s, and does not log what it replicates", what)
	}
	switch {
	case l.logsReplicated():
		return nil
	case l.isGaleraNode():
		return refusal("restart it with log_slave_updates", "is a node of Galera")
	}
	sources, err := l.query(ctx, cmp.Or(l.flavor.ShowReplicaStatus, "SHOW ALL SLAVES STATUS"))
	if len(sources) > 0 {
		return refusal(hint, "is or was a replica")
	}
	if l.flavor.Product != "mariadb" || !wire.IsServerError(err, wire.ErrPrivilegeNeeded) {
		return err
	}
	signs, err := sqlconn.FirstColumn(l.query(ctx, replicaSigns))
	if len(signs) > 0 || l.unloggedMark() != "" {
		return refusal(hint+". If it is no replica any more, grant SLAVE MONITOR to the account", "is or was a replica")
	}
	return err
}

func (l *Log) logsReplicated() bool {
	return l.variables["log_slave_updates"] == "ON" || l.variables["log_replica_updates"] == "ON"
}

// unloggedPrefix and gtid_slave_pos end the name of a MariaDB without log_slave_updates, unless that position is empty.
// A stored name may lack them.
const unloggedPrefix = "/unlogged="

// unloggedMark names the last transactions that MariaDB has replicated without logging them; "" if there are none.
// While the mark stays the same, the log has all changes.
func (l *Log) unloggedMark() string {
	applied := l.variables["gtid_slave_pos"]
	if applied == "" || l.logsReplicated() {
		return ""
	}
	return unloggedPrefix + applied
}

var errUnloggedReplication = &cdc.LostError{Why: "the server may have replicated changes since the position, and has not logged them"}

// mayLackReplicated reports whether a log may lack changes since a position with another value of server. GTIDs cannot
// show that, because the own transactions of the server continue their numbers.
func mayLackReplicated(from, end logPosition) bool {
	fromServer, _, _ := strings.Cut(from.server, unloggedPrefix)
	return strings.Contains(end.server, unloggedPrefix) || fromServer == end.server
}

// replicaSigns need no privilege in MariaDB. They show a source that is configured, running, or was started or stopped.
const replicaSigns = `SHOW GLOBAL STATUS WHERE value + 0 > 0 AND variable_name IN ('Slaves_running', 'Slave_heartbeat_period',
	'Com_start_slave', 'Com_start_all_slaves', 'Com_stop_slave', 'Com_stop_all_slaves')`

// isGaleraNode holds for MariaDB and for Percona XtraDB Cluster, which may lack a global wsrep_on.
func (l *Log) isGaleraNode() bool {
	provider := l.variables["wsrep_provider"]
	return provider != "" && !strings.EqualFold(provider, "none") && l.variables["wsrep_on"] != "OFF"
}
