// Package mainjob tests the main job of weft on real YARN: a MySQL table goes to HDFS. It is the part of test/clusters/e2e,
// test/clusters/secure and test/clusters/fault that is short enough for `make test`.
package mainjob
