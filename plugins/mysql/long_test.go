//go:build long

package mysql

import "github.com/weft-hadoop/weft/test/cluster"

var mysqlVersions = []cluster.MySQLVersion{cluster.MySQL57, cluster.MySQL80, cluster.MySQL84}
