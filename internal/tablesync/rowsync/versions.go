package rowsync

import "context"

// This file has the contracts of a target with plugins.SyncAbilities.AddsVersions.

// RowFiles keeps data in the run folder until the commit of a sync is applied. All processes of the run share it.
type RowFiles interface {
	// Put stores data durably, and returns a name for Get.
	Put(ctx context.Context, data []byte) (name string, _ error)
	// Get fails if the file is missing or damaged.
	Get(ctx context.Context, name string) ([]byte, error)
}

// RowFileUser is a plugins.SyncTarget for which it is costly to stage a few rows on its server.
type RowFileUser interface {
	// UseRowFiles follows UseSync. It is not called if the run reads its units back.
	UseRowFiles(RowFiles)
}

// RecordReplacer is a plugins.SyncTarget that can edit its record without loading it.
type RecordReplacer interface {
	// ReplaceInRecord replaces a text, if the record has it.
	ReplaceInRecord(ctx context.Context, from, to string) error
}

// Purger is a plugins.SyncTarget whose commit only hides the deleted rows.
type Purger interface {
	// PurgeDeleted removes such rows, if that is due. It needs no plan, and is safe beside any run. A sync by log calls it
	// for idle tables too, and a follower does so once a minute.
	PurgeDeleted(ctx context.Context) error
}
