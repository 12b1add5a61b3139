//go:build !long

package hive

import "github.com/weft-hadoop/weft/test/cluster"

var versions = []cluster.HiveVersion{cluster.Hive3}
