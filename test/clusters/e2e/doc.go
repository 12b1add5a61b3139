// Package e2e has the tests that need Hadoop daemons and databases. test/cluster starts them on loopback.
//
// YARN also starts this test program in containers, with the variable that main_test.go names. There it is the
// ApplicationMaster or the container of a test.
package e2e
