//go:build long

package targets

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/check/scenario"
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

// Each of these tests is a part of its own. With the gate they play each cell on one machine. Those of the simulated
// databases are in simulated_test.go.

func TestCellsOfDatabases(t *testing.T)       { playGroup(t, databases) }
func TestCellsOfTextFolders(t *testing.T)     { playGroup(t, textFolders) }
func TestCellsOfSingleFiles(t *testing.T)     { playGroup(t, singleFiles) }
func TestCellsOfRemoteFolders(t *testing.T)   { playGroup(t, remoteFolders) }
func TestCellsOfHive(t *testing.T)            { playGroup(t, hiveTables) }
func TestCellsOfIcebergAndHBase(t *testing.T) { playGroup(t, icebergAndHBase) }
func TestCellsOfPaimonVariants(t *testing.T)  { playGroup(t, paimonVariants) }
func TestCellsOfClickHouse(t *testing.T)      { playGroup(t, clickHouseTables) }
func TestCellsOfDocumentStores(t *testing.T)  { playGroup(t, documentStores) }
func TestCellsOfKafka(t *testing.T)           { playGroup(t, topics) }

// Three groups are too slow for one part, so their modes are divided.

func TestCellsOfTypedFoldersAdd(t *testing.T)    { playModes(t, typedFolders, adds) }
func TestCellsOfTypedFoldersChange(t *testing.T) { playModes(t, typedFolders, replaces, merges) }

func TestCellsOfPaimonAdd(t *testing.T)   { playModes(t, paimonTables, adds, replaces) }
func TestCellsOfPaimonMerge(t *testing.T) { playModes(t, paimonTables, merges) }

func TestCellsOfTransactionalHiveAdd(t *testing.T)     { playModes(t, transactionalTables, adds) }
func TestCellsOfTransactionalHiveReplace(t *testing.T) { playModes(t, transactionalTables, replaces) }
func TestCellsOfTransactionalHiveMerge(t *testing.T)   { playModes(t, transactionalTables, merges) }

func adds(m *mode) bool     { return m.Effect == scenario.Adds && !replaces(m) }
func replaces(m *mode) bool { return m == replace || m == oneDay }
func merges(m *mode) bool   { return !adds(m) && !replaces(m) }

func playGroup(t *testing.T, g group) { playModes(t, g, adds, replaces, merges) }

func playModes(t *testing.T, g group, kinds ...func(*mode) bool) {
	var names []string
	for _, target := range targets {
		if target.group == g {
			names = append(names, target.name)
		}
	}
	playTargets(t, onOneMachine, func(c cell) bool {
		return (*playsAll || !isInGate(c)) && slices.ContainsFunc(kinds, func(has func(*mode) bool) bool { return has(c.mode) })
	}, names...)
}

// These tests play each cell of Hive's external tables on Hadoop 2.7 and Hive 2.3, as two users.

func TestCellsOfOldHiveAdd(t *testing.T)     { playOldHive(t, adds) }
func TestCellsOfOldHiveReplace(t *testing.T) { playOldHive(t, replaces) }
func TestCellsOfOldHiveMerge(t *testing.T)   { playOldHive(t, merges) }

func playOldHive(t *testing.T, isChosen func(*mode) bool) {
	const needsHive4 = "sync/made by its owner: web requests" // before Hive 4, weft adds no column to a table with the owner's key
	playTargets(t, withOldCluster, func(c cell) bool { return isChosen(c.mode) && c.name() != needsHive4 }, "hive", "hive-partition")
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
