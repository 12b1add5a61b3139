// Package secure tests weft on a cluster with Kerberos. Most tests share one KDC and one Hadoop with two NameNodes and two
// ResourceManagers. Its daemons accept every quality of protection; each test says which one it wants.
package secure
