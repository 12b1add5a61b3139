// Package checkpoint stores the state of a run in its run folder. A new
// ApplicationMaster loads the state from it, and fences its predecessors so that they
// can no longer write there.
//
//	<run folder>/
//	   format.json               which layout the folder has
//	   spec.json                 the job; replaced only when the run starts again
//	   plan.json                 written atomically, never changed
//	   tables.json               in its place, the list of a run with many tables
//	   tables/<hash>/            the run folder of each table, without format, spec and key
//	   shared/                   the small files of those tables, written together; see SharedJournal
//	   binary.json               which uploaded program the run uses
//	   submit-000001             an application of the run, announced before it is submitted
//	   gen-000002                a generation, claimed by create-without-overwrite
//	   live-000002/000001.j ...  the journal of the current generation
//	   live-000002/image-000007  the whole state up to 000007.j, in one file
//	   fenced-000001/            a predecessor's journal, renamed away
//	   am.json                   where the current ApplicationMaster listens
//	   dirty/                    files of dirty rows
//	   notes/                    steps that the writer has done; see plugins.Notebook
//	   export-<random>.json      a place to which the source has copied its rows
//	   commit.json               the write-ahead commit plan
//	   result.json               how the run ended last
//	   scratch.json              a start from scratch is under way
//	   replan.json, discard.json a sync is being planned again; see Journal.Outdate
//	   before-000003/            backup of the state before a restart
//	   damaged-000001/           all files of the run, after one of them was damaged
//
// Folder names these files. Open claims a generation, fences the others and loads
// State. Journal appends to the journal. ReadState loads State without claiming a generation.
// StartOver and StartAgain move it aside.
//
// On an object store the folder journal/ takes the place of live-*, fenced-* and commit.json; see
// objectJournal.
//
// # Guarantees
//
//   - Append returns only when the records are durable. It fails with ErrFenced after
//     another generation has taken over: that generation has renamed the folder, or on an
//     object store has taken the next number.
//   - Every later Open returns the records that Append confirmed. It returns any other
//     record completely or not at all.
//   - If a process died while it wrote, the incomplete end of the journal is cut off.
//     Any other damage is refused with ErrCorrupt.
//   - A folder in an unsupported format is refused with ErrNewer or ErrOlder, and a
//     plan without a journal with ErrCorrupt. No run starts again unasked.
//   - On a file system with locks (a local disk) a second process gets fsys.ErrLocked
//     while the first one is alive.
//
// The package works on any fsys.FS. The simulation in package am crashes it at every
// durable operation.
//
//	store, state, err := checkpoint.Open(ctx, folder, "container_1")
//	err = store.Append(ctx, checkpoint.Record{Unit: &manifest})
package checkpoint
