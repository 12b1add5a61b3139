//go:build !long

package mysql

import "github.com/weft-hadoop/weft/test/cluster"

var mysqlVersions = []cluster.MySQLVersion{cluster.MySQL80}
