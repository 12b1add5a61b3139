//go:build long

package hive

import "github.com/weft-hadoop/weft/test/cluster"

func init() { versions = append(versions, cluster.Hive4) }
