// Package mainjob tests the main job of weft on real YARN: a MySQL table goes to HDFS. It is the part of test/e2e,
// test/secure and test/fault that is short enough for `make test`.
package mainjob
