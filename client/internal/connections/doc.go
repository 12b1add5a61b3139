// Package connections lists, tests and edits the named connections of the site files. It also lists the replication slots
// behind one.
package connections
