// Package cluster starts real servers as private processes on loopback, for tests, the demo and benchmarks.
//
//	h, err := cluster.StartHadoop(ctx, cluster.HadoopOptions{NodeManagers: 2})
//	if err != nil { ... }
//	defer h.Close()
//	cmd.Env = append(os.Environ(), "HADOOP_CONF_DIR="+h.ConfDir())
//	h.Kill(cluster.NodeManager(1))              // SIGKILL
//	h.WaitNode(ctx, cluster.NodeManager(1), "LOST")
//	h.Start(ctx, cluster.NodeManager(1))        // same ports, same folders
//
// StartHadoop starts a NameNode, a DataNode, a ResourceManager and NodeManagers. pom.xml fixes the version of Hadoop.
// StartMariaDB starts a MariaDB, and StartKubernetes a Kubernetes. The tests of one package share their servers through Shared,
// and the packages of one run through a Pool.
//
// Guarantees:
//
//   - A returned server is ready. The package asks the server itself and does not sleep.
//   - A server listens only on 127.0.0.1, on ports that no other process of this package uses at the same time. It works in
//     its own folder below the temporary folder.
//   - After Close nothing is left: no daemons, no YARN containers and no folder. The same is true if the process that started
//     the servers is killed.
//   - Maven and apt-get fetch large files once for each machine, into the cache folder of the user (weft-test). File locks
//     protect the folder, so many test programs may start at the same time. If something cannot be fetched, the error says
//     what to install.
//   - Under `go test -short` no server starts. Shared skips the test, and a function such as StartMariaDB returns an error.
//     A test calls testenv.Need before such a function. Without that flag no test is skipped.
//
// A Hadoop with two NodeManagers needs 1.2 GB of memory. On a machine with less than 2 GB of free memory it may be too slow for
// the tests. On two cores run at most two of them at the same time.
package cluster
