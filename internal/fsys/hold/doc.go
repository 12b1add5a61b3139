// Package hold lets one run at a time own something: the position of an incremental
// job, or a target folder. Ownership is stored in a folder:
//
//	<dir>/owner-000007    the owner, put there by create-without-overwrite
//	<dir>/beat-000007     replaced every 10 s while the owner lives
//	<dir>/free-000007     the newest owner has released it
//
// The highest number is the current owner, and numbers only grow. The ownership of a
// dead process ends. On a local disk this happens at once, by the lock on the folder.
// On an object store it does so if the process ran on the same machine. Otherwise
// another run must see no new beat for a minute. Clocks are never compared.
// Check and Lost tell an owner that it was replaced while it did not run.
//
//	h, err := hold.Take(ctx, f, "/data/orders/.weft-owner", hold.Owner{Run: "orders-7"})
//	...
//	err = h.Check(ctx)   // before a step that only the owner may do
//	err = h.Release(ctx)
package hold
