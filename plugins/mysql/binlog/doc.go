// Package binlog reads the binary log of MySQL and MariaDB. It opens no connection itself: the plugin lends it a Server.
//
//	log.go, stream.go        positions, and the events between two of them
//	loop.go, read.go         turn events into the changes and gaps of package cdc
//	catalog.go, layout.go    name the columns of an image, because the log has only their types
//	statement.go, alter.go   decide whether a logged statement has changed rows or columns
//	failover.go, gtid.go     continue a position on another server
//	decode.go                rewrites an image as a row of the binary protocol, which the plugin decodes like any other
package binlog
