package rowsync

import "context"

// AuditedStore is a plugins.KeyDeleter that the audit can read in ranges. Any other one takes turns for a comparison.
// A key names one row of the store, in the form in which the writer passes it to plugins.SyncRun.NoteRow.
type AuditedStore interface {
	// CompareOnly precedes Open. Write then notes its rows in their order, and changes none.
	CompareOnly()
	// KeyFinder makes the keys of rows. It follows UseSync.
	KeyFinder() KeyFinder
	// ListKeys returns the keys of about most rows after a cursor that are not marked as deleted, and the next cursor. A
	// cursor is nil at the start and at the end. Another process may continue with it, also days later.
	ListKeys(ctx context.Context, cursor []byte, most int) (keys []string, next []byte, _ error)
	// KeyValues returns the values from which a key was probably made, as the texts of rowkey.Key. It follows Open.
	KeyValues(key string) []string
}
