// Package sqlsync makes a table of an SQL database equal to its source. A sync is a load through a staging table, to which
// a Syncer adds these steps:
//
//	plan     choose the key by which rows are compared (plan.go)
//	compare  stage only the rows that differ. Without a key, all rows are staged (compare.go, keyless.go)
//	count    find the rows that the source has deleted, and count all changes (difference.go)
//	merge    delete, update and insert in one transaction (merge.go)
//
// Tables that foreign keys link are merged together, as a group (group*.go). A group reads the rows again that would
// violate a key, because the source may have changed them during the run.
package sqlsync
