package job

// SyncedSource is implemented by the settings of a reader that must know whether its job is a sync.
type SyncedSource interface {
	// UseInSync follows the decoding of the settings.
	UseInSync()
}
