// Package sqldb is the SQL database of a target. It has no driver, and needs neither a plan nor rows.
//
// A plugin gives New what differs between databases:
//
//	System     the SQL and the errors of the database (system*.go). It has no state
//	Connector  opens sessions and readers, with the settings of the plugin
//	Session    one connection: statements, and the catalog
//
// The other packages of the SQL core build on these types:
//
//	Job          what a job says about one table. It does no I/O
//	Database     owns the session, its tag and weft's own tables; reads and drops foreign keys; sets sequences
//	DDL          reads the catalog and changes the schema, on one session
//	Triggers     suspends triggers, rules and events, and brings them back
//	Checkpoints  the rows of one run in the checkpoint table
//
// A cut-over and weft retire use a Database directly, which an Opener gives them.
//
// # weft's own tables
//
// They are in the schema of the target, so that they change in one transaction with its rows.
//
//	_weft_checkpoint  the unfinished runs (checkpoints.go, fence.go, runrow.go), and the ledgers (ledger.go)
//	_weft_created     the tables that weft has created, with their designs (createdlist.go)
//	_weft_synced      the record and the position of each table (records.go, recordlist.go)
//	_weft_suspended   the foreign keys and triggers that weft must bring back (suspendedkeys.go, triggernotes.go)
//	_weft_objects     the views and routines that weft has created (schemaobjects.go)
//	_weft_cutover     the tables whose mirror a cut-over has closed (cutover.go, lists.go)
//
// # The checkpoint row
//
// A run has one row for itself and one for each split that an attempt has
// opened, in a table of the target's own database (CheckpointTable):
//
//	run   split  generation  attempt  sequence  manifest
//	r-17     -1           2        0         3  "... empty"  the run: its fence, 3 of its own statements done, when planned, the target empty
//	r-17      0           2        1         7  {...}        split 0: unit 7 is the newest that the target holds
//	r-17      1           1        2        -1  ""           split 1: attempt 2 of generation 1, adopted, has sealed nothing
//
// A writer sends rows in a transaction that ends with Checkpoints.Advance. This is an
// UPDATE of the split's row that names the generation, the attempt and the previous
// sequence. If it does not change exactly one row, another attempt has taken over, and
// the transaction is rolled back:
//
//	BEGIN
//	INSERT ... (rows)                                  any number of times
//	UPDATE _weft_checkpoint SET sequence = n, manifest = {...}
//	  WHERE run = r AND split = s AND generation = g AND attempt = a AND sequence = n-1
//	COMMIT
package sqldb
