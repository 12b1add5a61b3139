// Package oldcluster runs weft on Hadoop 2.7 with Hive 1.2, the releases that CDH 5 and HDP 2.6 are built on.
// The cluster has Kerberos, unless -simple is given:
//
//	go test -tags long ./test/clusters/oldcluster -simple
package oldcluster
