package targets

import (
	"slices"
	"strings"
	"testing"
)

// gate has the cells that .ci/run plays on one machine, as MODE/HISTORY for each target. They include each target, each
// mode, and a killed append into each kind of target. Add each cell that finds a fault, with the fault as a comment.
var gate = map[string][]string{
	"sqlite": {"append/kills", "copy/after a copy", "one day/column in the source",
		"one day/other source",                            // 0.8.0 replaced the day of another table in Hive
		"increment/overlap",                               // 0.7.0 let both runs add the same rows
		"append/restored target",                          // 0.7.0 reported the old success of a lost night
		"increment/emptied state files",                   // 0.9.0 stopped for good at an empty position.json
		"increment/killed amid its rows without a run id", // 0.9.0 was refused on a new machine
		"append/lost ledger",                              // 0.9.0 added the rows of the run id again
		"upsert/repeated key",                             // 0.7.0 made one row of two
	},
	"mariadb": {"append/kills", "CDC/columns", "one day/two days at once",
		"increment/full load",                    // 0.7.0 added the rows of the full load again
		"CDC/made by its owner: films of a shop", // 0.8.0 altered an enum to a text
	},
	"postgresql": {"append/kills", "sync/two tables", "replace/old day", "one day/kills",
		"increment/old day", // 0.7.0 put the rows of a later day into a back-fill
		"sync/made by its owner: runs of an application", // 0.8.0 altered jsonb to json
	},
	"oracle":    {"append/kills"},
	"sqlserver": {"append/kills"},

	"csv": {"append/kills", "replace/two slots", "append/dropped target", "one day/empty day", "append/emptied state files", "increment/fresh machines"},
	"tsv": {"sync/values of MariaDB"},
	"jsonl": {
		"append/values of MariaDB", // 0.7.0 wrote the keys in lower case
	},
	"parquet": {"append/kills",
		"append/values of PostgreSQL", // 0.7.0 stored the wall clock, so an hour that comes twice had one value
	},
	"orc":                {"replace/columns"},
	"avro":               {"CDC/values of PostgreSQL"},
	"parquet-partitions": {"increment/two slots"},
	"csv-file":           {"replace/kills"},
	"xlsx":               {"sync/values of MariaDB"},
	"s3":                 {"append/kills"},
	"ftp":                {"append/kills"},
	"sftp":               {"append/kills"},

	"hdfs": {"append/kills"},
	"hive": {"append/kills",
		"append/dropped target",                // 0.7.0 took the ledger of a dropped table for that of the new one
		"sync/made by its owner: web requests", // 0.8.0 made a string of a varchar
	},
	"hive-partition":     {"replace/kills"},
	"hive-transactional": {"append/kills"},
	"iceberg":            {"append/kills", "one day/empty day", "append/lost ledger"},
	"paimon": {"append/kills",
		"upsert/old day", // the engine took an upsert at the commit for an append, and let old values win
	},
	"paimon-dynamic": {"CDC/columns"},
	"paimon-hdfs":    {"append/columns"},
	"paimon-s3":      {"sync/after a copy"},
	"hbase": {"upsert/kills",
		"upsert/key of two texts", // 0.7.0 joined different keys into one row key
	},

	"clickhouse": {"append/kills",
		"one day/the day again",                                                                   // 0.8.0 deleted all other days
		"CDC/made by its owner: versions by time", "replace/made by its owner: materialized view", // 0.8.0 refused both
	},
	"clickhouse-presql": {
		"append/repeated run id", // any preSql turned off the guard against doubled rows in 0.7.0
	},
	"clickhouse-direct": {"append/kills",
		"replace/overlap", // 0.7.0 kept the rows of both runs
	},
	"mongodb": {"append/kills",
		"append/repeated run id",           // 0.7.0 added rows without a key again
		"increment/kills without a run id", // 0.8.0 took a stopped commit for a visible one
	},
	"mongodb-keys": {"append/kills"},
	"elasticsearch": {"append/kills",
		"replace/overlap", // 0.7.0 kept the rows of both runs
	},
	"elasticsearch-keys": {"append/kills",
		"upsert/values of PostgreSQL", // 0.7.0 kept the members that a JSON value had lost
	},
	"kafka": {"append/kills",
		"increment/killed amid its rows without a run id", // 0.9.0 was refused in a new container
	},
}

// shortTargets are those whose servers make test has.
var shortTargets = []string{"sqlite", "mariadb", "postgresql", "csv"}

func isInGate(c cell) bool { return slices.Contains(gate[c.target.name], c.name()) }

func TestGateOnShortTargets(t *testing.T) { playTargets(t, onOneMachine, isInGate, shortTargets...) }

func TestGateHasEachTargetAndMode(t *testing.T) {
	local := &site{readsLocalFiles: true, pause: pauseCommand}
	hasMode, hasKilledAppend := map[*mode]bool{}, map[string]bool{}
	kindOf := func(x *target) string { return x.plugin + ": " + x.kind }
	for _, target := range targets {
		cells := slices.DeleteFunc(cellsOf(target, local), func(c cell) bool { return !isInGate(c) })
		if len(cells) == 0 || len(cells) != len(gate[target.name]) {
			t.Errorf("%s has %d cells in the gate, which names %q", target.name, len(cells), gate[target.name])
		}
		for _, c := range cells {
			hasMode[c.mode] = true
			hasKilledAppend[kindOf(target)] = hasKilledAppend[kindOf(target)] || c.name() == "append/kills"
		}
	}
	for _, target := range targets {
		if target.kind != "" && target.takes(appending) && !hasKilledAppend[kindOf(target)] {
			t.Errorf("the gate kills no append into a target like %s", target.name)
		}
	}
	for _, m := range append(modes, oneDay) {
		if !hasMode[m] {
			t.Errorf("the gate has no cell of the mode %s", m.Name)
		}
	}
	if len(gate) != len(targets) {
		t.Errorf("the gate names a target that does not exist, among %s", strings.Join(sortedKeys(gate), ", "))
	}
}
