// Package faultpoint lets a test kill or stop a real process at a chosen point, for example
// between two renames of a commit. The released program contains none of this: there FS and
// Connect return their argument, and At does nothing.
//
// A program for such tests is built with the tag faultpoints. A [Trailer] at the end of its
// file names the folder through which the test controls it, such as /tmp/f:
//
//	/tmp/f/armed/am.rename.plan.after   "kill 0": kill the first process that reaches
//	                                    this point, at the first time
//	/tmp/f/armed/container.*.before     "stop 2": send SIGSTOP to a process that reaches
//	                                    such a point for the third time
//	/tmp/f/hit/...                      the orders that were carried out
//	/tmp/f/trace                        if this file exists, each process appends the
//	                                    names of all points that it reaches
//	/tmp/f/poison                       a text: a writer panics on a row that contains it
//	/tmp/f/hold                         a number: a reader waits after so many rows, or at
//	                                    the end of its split
//
// The file systems of the process have a point before and after each operation that
// changes something. At adds points in the code. The name of a point has four parts:
//
//	process     am, container, run, submit ...: the first argument of the program
//	operation   create, mkdir, rename, remove, lease, sync, close, commit ...; on an
//	            object store also put, upload, seal, complete and abort
//	object      gen, journal, image, plan, commit, result, ledger, staged, replaced, data ...
//	            A rename is named after its new name.
//	side        before: the operation is not done yet
//	            after: it is done or has failed, but the process does not know the result
//
// If the test continues a process that was stopped before an operation, the process does
// the operation then. Only one process carries out an order, because it takes the order by
// a rename.
package faultpoint
