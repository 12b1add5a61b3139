// Package kubernetes executes runs as Jobs of Kubernetes. There is no operator and no custom resource.
//
// One half is the client's: it checks the cluster, submits, follows, lists and kills Jobs, and reads their logs. The other
// half, in the files node*.go and driver*.go, runs in the pods: the master and its workers. contract.go says what the
// halves agree on. A client cannot reach pods, so it follows a run through the API server and the run folder.
package kubernetes
