// Package wire has the parts of MySQL's protocol that queries and the binary log share: the fields of a packet, the types
// of columns, dates and times, and the errors of the server with their classes.
package wire
