// Package kubernetes tests weft on a real Kubernetes with two nodes, with MariaDB as the source, and with MinIO for the run
// folder and the target. The tests need root.
//
// Each test has a namespace, a bucket and fault points of its own, so all tests run at the same time. A test that stops a
// server or cuts a node off starts that server for itself.
package kubernetes
