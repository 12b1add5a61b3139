// Largerun measures what the master of a large run costs. It prints the tables of "Large runs" in
// docs/topics/benchmarks.md.
//
//	go run ./test/bench/largerun                           # all cases
//	go run ./test/bench/largerun -only hdfs/one/tenth,s3/tables/full
//	go run ./test/bench/largerun -only hdfs/one/full -left 100000 -profile /tmp/master
//
// The master is a process of its own, so that its CPU time and memory are known. This process simulates the rest:
//
//	master.go    the real am.Master, umbilical server and file target, as on a cluster
//	worker.go    real umbilical clients and file writers; they sleep instead of moving rows
//	cluster.go   a ResourceManager that grants every request
//	store.go     HDFS or an object store in memory, with delays
//
// Each case kills the master late in the run. Its successor ends the run and commits. The master has no real client of a
// cluster, a store or a database. The calls of the workers to the store are counted, but not delayed.
package main
