// Package am is the ApplicationMaster. It requests containers, lends their slots to the tables of a run, and reports the
// result. A run has tables: a job with one table has one, and layout.go lists all that differs then.
//
// Master owns the containers, the slots, the heartbeat, the snapshot, the timeline and the result. The other parts have
// their own folders:
//
//	internal/tablerun   moves one table: its plan, its journal and its commit
//	internal/group      commits linked tables together, and adds the foreign keys between tables
//	internal/feed       connects the run to the log of its source: log range and stream
//	internal/step       runs blocking work beside the loop
//	sched               makes all decisions on containers and splits
//	commit              makes the output visible
//	snapshot            reads the source as of one moment
//	resourcemanager     sends the heartbeat and requests containers
//	launch              starts containers through the NodeManagers
//	dirtytable          writes the dirty rows into a Hive table
//	tracker             calculates the progress
//	web                 shows the status page
//
// The client makes plans too, so those packages lie outside of am. Package plan makes the plan of a table, and package
// tables the list of a job with many tables. Both are in internal/plan at the root of the module.
//
// The same Master runs a job on YARN and in one process (`weft run`). On YARN,
// Resources and Launcher talk to the cluster, and containers call over TLS. In one
// process containers call the Inbox directly.
//
//	                     +----------------------------------+
//	umbilical.Inbox ---->|  loop:  machine of the run       |-----> Inbox answers
//	Resources  --------->|            | slots    ^ demand   |-----> Resources, Launcher
//	                     |            v          |          |
//	journal, commit ---->|         machine of each table    |-----> journal, commit
//	                     +----------------------------------+
//
// One goroutine, the loop, owns all state machines of package sched. Work that can block (plan, journal, commit,
// heartbeat, starting containers) runs in other goroutines, which report back by events.
//
//	master := am.New(am.Options{...})
//	result, err := master.Run(ctx)
package am
