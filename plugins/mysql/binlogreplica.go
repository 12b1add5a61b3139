package mysql

import (
	"cmp"
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// checkReplicated accepts a server that logs the rows of other servers, or that shows that it gets none.
func (l *binlog) checkReplicated(ctx context.Context) error {
	const hint = "name its primary, or restart it with log_slave_updates"
	refusal := func(hint, what string) error {
		return sqlconn.Fatal("", plugins.ReasonConfig, hint, "the server %s, and does not log what it replicates", what)
	}
	switch {
	case l.variables["log_slave_updates"] == "ON" || l.variables["log_replica_updates"] == "ON":
		return nil
	case l.isGaleraNode():
		return refusal("restart it with log_slave_updates", "is a node of Galera")
	case l.variables["gtid_slave_pos"] != "":
		return refusal(hint, "is or was a replica")
	}
	sources, err := l.query(ctx, cmp.Or(l.flavor.showReplicaStatus, "SHOW ALL SLAVES STATUS"))
	if len(sources) > 0 {
		return refusal(hint, "is or was a replica")
	}
	if l.flavor.product != "mariadb" || !isServerError(err, errPrivilegeNeeded) {
		return err
	}
	signs, err := sqlconn.FirstColumn(l.query(ctx, replicaSigns))
	if len(signs) > 0 {
		return refusal(hint+". If it is no replica any more, grant SLAVE MONITOR to the account", "is or was a replica")
	}
	return err
}

// replicaSigns need no privilege in MariaDB. They show a source that is configured, running, or was started or stopped.
const replicaSigns = `SHOW GLOBAL STATUS WHERE value + 0 > 0 AND variable_name IN ('Slaves_running', 'Slave_heartbeat_period',
	'Com_start_slave', 'Com_start_all_slaves', 'Com_stop_slave', 'Com_stop_all_slaves')`

// isGaleraNode holds for MariaDB and for Percona XtraDB Cluster, which may lack a global wsrep_on.
func (l *binlog) isGaleraNode() bool {
	provider := l.variables["wsrep_provider"]
	return provider != "" && !strings.EqualFold(provider, "none") && l.variables["wsrep_on"] != "OFF"
}
