package lint

import (
	"go/ast"
	"regexp"
	"testing"
)

// faults says what each number means. A test that proves what happens after a fault has that number in its name, as
// TestF01KilledContainers has. Most of these tests are in test/clusters/fault.
var faults = map[string]string{
	"F01": "a container is killed",
	"F02": "a container hangs past its lease and comes back",
	"F03": "a container uses more memory than it has",
	"F04": "the ApplicationMaster is killed",
	"F05": "the ApplicationMaster dies at any durable step",
	"F06": "the old ApplicationMaster comes back",
	"F07": "every ApplicationMaster is killed",
	"F08": "a NodeManager dies while its containers live on",
	"F09": "the node of the ApplicationMaster is lost",
	"F10": "the ResourceManager restarts, or one of its answers is lost",
	"F11": "the ResourceManagers fail over",
	"F12": "the ResourceManager comes back without its state",
	"F13": "the NameNodes fail over",
	"F14": "the NameNode restarts, or is in safe mode",
	"F15": "a DataNode dies",
	"F16": "a DataNode hangs",
	"F17": "the connection to the source is lost",
	"F18": "the source restarts or fails over",
	"F19": "the target is slower than the source",
	"F20": "a statement in the target meets a deadlock or a lock",
	"F21": "the target has a key already",
	"F22": "the connection to the target is lost during COMMIT",
	"F23": "the target becomes read-only",
	"F24": "the target runs out of space",
	"F25": "a connection is half open",
	"F26": "the local disk of a node is full",
	"F27": "an HDFS quota is used up",
	"F28": "the journal is torn or damaged",
	"F29": "the run folder is gone, unreadable, or of another version",
	"F30": "clocks differ",
	"F31": "delegation tokens expire",
	"F32": "the KDC is down, or a keytab is replaced",
	"F33": "containers are preempted",
	"F34": "two attempts of one split run at the same time",
	"F35": "the run is killed",
	"F36": "the client is interrupted",
	"F37": "the ApplicationMaster dies in the middle of the commit",
	"F38": "the Hive metastore is down at the end of a run",
	"F39": "regions of HBase move, or a region server dies",
	"F40": "Elasticsearch refuses writes",
	"F41": "a row makes a plugin panic",
	"F42": "a run cannot start on the nodes",
	"F43": "nobody reads standard error, or the log folder is full",
	"F44": "one run id is submitted twice",
	"F45": "the source table is altered during the run",
}

// unnumberedTests names the test of each fault that has no test with its number.
var unnumberedTests = map[string]string{
	"F31": "TestRunOutlivesItsTokens",
	"F32": "TestKDCThatWasAway",
}

// faultTest finds the number in the name of a test that proves what happens after a fault.
var faultTest = regexp.MustCompile(`^Test(F\d\d)[A-Z]`)

func TestEachFaultHasATest(t *testing.T) {
	exists := make(map[string]bool)   // by the name of a test
	isProved := make(map[string]bool) // by the number of a fault
	for _, f := range parsed(t) {
		for _, decl := range f.Syntax.Decls {
			fn, ok := decl.(*ast.FuncDecl)
			if !ok || !f.Test() {
				continue
			}
			exists[fn.Name.Name] = true
			if match := faultTest.FindStringSubmatch(fn.Name.Name); match != nil {
				isProved[match[1]] = true
				if faults[match[1]] == "" {
					t.Errorf("%s: the list of faults does not say what %s in %s means", f.Path, match[1], fn.Name.Name)
				}
			}
		}
	}
	for number, meaning := range faults {
		if !isProved[number] && !exists[unnumberedTests[number]] {
			t.Errorf("no test proves what happens after the fault %s: %s", number, meaning)
		}
	}
}
