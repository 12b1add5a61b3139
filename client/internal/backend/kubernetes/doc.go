// Package kubernetes executes runs as Jobs of Kubernetes. There is no operator and no custom resource.
//
// One half is the client's: it checks the cluster, submits, follows, lists and kills Jobs, and reads their logs. The other
// half, in the files node*.go and driver*.go, runs in the pods: the master and its workers. contract.go says what the
// halves agree on. A client cannot reach pods, so it follows a run through the API server and the run folder.
//
// # Reasons
//
// The Job owns the workers, so they survive the master. It is not their controller, or it would count them as its own
// pods.
//
// A master reserves the numbers of new workers in the Lease. Its successor then finds all their Secrets, without the
// privilege to list Secrets.
//
// A worker counts as granted only when its process runs. So one timeout covers images, quotas, nodes and admission. A node
// with failing workers is avoided by a preference, because a rule could leave no node on a small cluster.
//
// The master lowers backoffLimit to end a run that has failed. A podFailurePolicy could do that too. But a Job with one
// replaces a pod only when that has fully ended, which a pod on a lost node does not.
//
// No ResourceManager renews Hadoop's tokens here, and a NameNode renews one only for a Kerberos login. So a run without a
// keytab ends with the first renew interval of its tokens.
package kubernetes
