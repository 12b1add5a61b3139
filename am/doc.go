// Package am is the ApplicationMaster. It makes or loads the plan of a run, requests
// containers, assigns splits to them, journals the units that they seal, commits the
// output, and reports the result.
//
// Master connects the parts. Each part has its own folder:
//
//	plan              makes the plan: columns and splits
//	tables            makes the list of a job with many tables
//	sched             makes all decisions
//	snapshot          reads the source as of one moment
//	resourcemanager   sends the heartbeat and requests containers
//	launch            starts containers through the NodeManagers
//	commit            makes the output visible
//	dirtytable        writes the dirty rows into a Hive table
//	tracker           calculates the progress
//	web               shows the status page
//
// The same Master runs a job on YARN and in one process (`weft run`). On YARN,
// Resources and Launcher talk to the cluster, and containers call over TLS. In one
// process containers call the Inbox directly.
//
//	                     +------------------------------+
//	umbilical.Inbox ---->|                              |-----> Inbox answers
//	Resources  --------->|  loop: event -> sched.Step   |-----> Resources, Launcher
//	journal, commit ---->|                              |-----> journal, commit
//	                     +------------------------------+
//
// A job with many tables has one Master for the run, and one for each active table (the files table*.go). The first
// has the containers and lends their slots. The others are ordinary runs, each with its own folder.
//
// One goroutine owns the state machine of package sched. Work that can block (journal,
// commit, heartbeat, starting containers) runs in other goroutines, which report back
// by events.
//
//	master := am.New(am.Options{...})
//	result, err := master.Run(ctx)
package am
