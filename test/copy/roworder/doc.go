// Package roworder tests runs in which the order of the rows decides which of them stay.
package roworder
