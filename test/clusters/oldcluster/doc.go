// Package oldcluster runs weft on Hadoop 2.7 without ACLs, with Hive 1.2 and 2.3. CDH 5 and 6 and HDP 2 are built on
// such releases.
// The cluster has Kerberos, unless -simple is given:
//
//	go test -tags long ./test/clusters/oldcluster -simple
package oldcluster
