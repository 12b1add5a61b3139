// Package cdctest is the conformance suite of package cdc. It has one named case for each promise of cdc.Log.Read, and runs
// them against a real server:
//
//	func TestLogConforms(t *testing.T) {
//		server := startServer(t) // with three empty tables
//		cdctest.Check(t, cdctest.Suite{
//			NewReader: func(table int, setup plugins.Setup) (plugins.Reader, error) { ... },
//			Commit:    func(writes []cdctest.Write) error { ... },
//			Lose:      server.purgeLog,
//		})
//	}
//
// The suite does not know the definitions of your system. So test yourself that each change of a table which alters rows
// without logging them is a gap, or changes a digest of cdc.TableState.
package cdctest
