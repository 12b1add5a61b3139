//go:build long

package targets

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// The part core has these three tests, and TestDeclarations.

func TestGateOnOtherTargets(t *testing.T) {
	others := slices.DeleteFunc(sortedKeys(gate), func(name string) bool { return slices.Contains(shortTargets, name) })
	playTargets(t, onOneMachine, isInGate, others...)
}

// In 0.7.0 a second user doubled the rows of a killed append. The cell append/kills has found that.
func TestGateWithKerberos(t *testing.T) { playTargets(t, withKerberos, named("append/kills"), "hdfs") }

func TestGateOnYARN(t *testing.T) {
	playTargets(t, onYARN, named("append/kills", "CDC/columns"), "hive-partition")
}

// With the gate, these tests play the share of each target on one machine. Those of the simulated databases are in simulated_test.go.

func TestCellsOfDatabases(t *testing.T)       { playGroup(t, databases) }
func TestCellsOfLocalFiles(t *testing.T)      { playGroup(t, localFiles) }
func TestCellsOfRemoteFolders(t *testing.T)   { playGroup(t, remoteFolders) }
func TestCellsOfHive(t *testing.T)            { playGroup(t, hiveTables) }
func TestCellsOfIcebergAndHBase(t *testing.T) { playGroup(t, icebergAndHBase) }
func TestCellsOfPaimon(t *testing.T)          { playGroup(t, paimonTables) }
func TestCellsOfPaimonVariants(t *testing.T)  { playGroup(t, paimonVariants) }
func TestCellsOfClickHouse(t *testing.T)      { playGroup(t, clickHouseTables) }
func TestCellsOfDocumentStores(t *testing.T)  { playGroup(t, documentStores) }
func TestCellsOfKafka(t *testing.T)           { playGroup(t, topics) }

// Transactional tables are too slow for one part, so their modes are divided among three tests.

func TestCellsOfTransactionalHiveAdd(t *testing.T) {
	playModes(t, transactionalTables, firstCopy, appending, increment)
}

func TestCellsOfTransactionalHiveReplace(t *testing.T) {
	playModes(t, transactionalTables, replace, oneDay)
}

func TestCellsOfTransactionalHiveSync(t *testing.T) {
	playModes(t, transactionalTables, syncing, cdc)
}

func playGroup(t *testing.T, g group) { playModes(t, g, append(modes, oneDay)...) }

func playModes(t *testing.T, g group, chosen ...*mode) {
	for _, x := range targets {
		if x.group == g {
			isInShare := inShare(t, x, x.depth())
			playTargets(t, onOneMachine, func(c cell) bool {
				return isInShare(c) && slices.Contains(chosen, c.mode) && (*playsAll || !isInGate(c))
			}, x.name)
		}
	}
}

// inShare chooses the share of a target on one machine, or with -all each cell. WEFT_SEED chooses the modes.
func inShare(t *testing.T, x *target, d depth) func(cell) bool {
	var names []string
	for _, c := range shareOf(t, cellsOf(x, &site{readsLocalFiles: true, pause: pauseCommand}), d, randomOf(t, testenv.Seed(t))) {
		names = append(names, c.name())
	}
	return named(names...)
}

// TestCellsOfOldHive plays Hive's external tables on Hadoop 2.7 and Hive 2.3, as two users.
func TestCellsOfOldHive(t *testing.T) {
	const needsHive4 = "sync/made by its owner: web requests" // before Hive 4, weft adds no column to a table with the owner's key
	for _, name := range []string{"hive", "hive-partition"} {
		isInShare := inShare(t, targetNamed(name), likeAnother)
		playTargets(t, withOldCluster, func(c cell) bool { return isInShare(c) && c.name() != needsHive4 }, name)
	}
}

// TestMainJobOnOldYARN loads a partition of Hive 2.3 from containers, and kills the ApplicationMaster.
func TestMainJobOnOldYARN(t *testing.T) {
	playTargets(t, onOldYARN, named("append/kills", "replace/kills"), "hive-partition")
}

// A run on a cluster takes ten times as long, so the tests below play a sample. WEFT_SEED chooses it.

func TestUsersWithKerberos(t *testing.T) {
	playTargets(t, withKerberos, sample(t), "hive", "hive-partition", "hdfs")
}

func TestAnswerOnYARN(t *testing.T) {
	playTargets(t, onYARN, named("one day/other source"), "hive")
}

// TestPaimonOnYARN has a table of the metastore, and one in a warehouse folder.
func TestPaimonOnYARN(t *testing.T) {
	playTargets(t, onYARN, named("sync/columns", "append/kills"), "paimon", "paimon-hdfs")
}

func TestOthersOnYARN(t *testing.T) {
	playTargets(t, onYARN, sample(t), onCluster(t, slices.Concat(networkTargets, []string{"hdfs", "hive", "hbase"})...)...)
}

func TestOnKubernetes(t *testing.T) {
	playTargets(t, onKubernetes, sample(t), onCluster(t, slices.Clone(networkTargets)...)...)
}

// networkTargets need no file of the client's machine.
var networkTargets = []string{"mariadb", "postgresql", "s3", "paimon-s3", "clickhouse", "mongodb", "elasticsearch", "kafka"}

// onCluster returns two of some targets, or with -all each of them.
func onCluster(t *testing.T, names ...string) []string {
	if *playsAll {
		return names
	}
	randomOf(t, testenv.Seed(t)).Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	return names[:2]
}

// sample chooses two cells of each target, or with -all each of them. One has kills, because they break the rule most often.
func sample(t *testing.T) func(cell) bool {
	random, chosen := randomOf(t, testenv.Seed(t)), map[*target][]string{}
	for _, target := range targets {
		cells := cellsOf(target, &site{master: "am"}) // those that each site can play
		withKills := slices.DeleteFunc(slices.Clone(cells), func(c cell) bool { return c.history.name != historyOfKills })
		chosen[target] = []string{withKills[random.IntN(len(withKills))].name(), cells[random.IntN(len(cells))].name()}
	}
	return func(c cell) bool { return *playsAll || slices.Contains(chosen[c.target], c.name()) }
}

func named(names ...string) func(cell) bool {
	return func(c cell) bool { return *playsAll || slices.Contains(names, c.name()) }
}
