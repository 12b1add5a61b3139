package plugins

import "context"

// A keyed store, such as HBase or Elasticsearch, has no transactions. Its writer differs
// from the contract of Writer in three ways. Rows are visible as soon as Write has sent
// them. Rows that were not sealed stay. Nothing fences an earlier generation. All this is
// harmless if the key comes from the row, because a repeated unit then writes the same
// rows under the same keys (EffectivelyOnce). This file has the optional interfaces that
// such writers need.

// TargetRecorder is a writer that must remember the state of its target before the run, and
// cannot store it in the target.
type TargetRecorder interface {
	// Survey describes the target in a short text that only the plugin understands. It
	// is called while the plan is made, before Prepare, and changes nothing. The text is
	// part of the plan and comes back in Setup.Survey.
	Survey(ctx context.Context) (string, error)
}

// SettingsRestorer is a Committer that changes settings of its target for the time of the load.
// It changes them in Fence, which is also called in a resumed run. Its commit plan and
// Abort change them back.
type SettingsRestorer interface {
	// Restore changes the settings back. The ApplicationMaster calls it when the run ends
	// without success; the client does if the ApplicationMaster has died. It may be repeated,
	// and may be called when nothing was changed.
	Restore(ctx context.Context) error
}

// StoreReader is a reader of keyed stores, and StoreDeleter a writer whose Prepare may
// delete one. The engine refuses a job that would delete its own source.
type StoreReader interface {
	// Store identifies the store of a split, as Manifest.Store does. It does no I/O.
	Store(s Split) string
}

// StoreDeleter is described with StoreReader.
type StoreDeleter interface {
	// Deletes identifies the store that Prepare would delete; "" if there is none.
	Deletes(ctx context.Context) (string, error)
}
