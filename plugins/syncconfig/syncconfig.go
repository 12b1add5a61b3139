// Package syncconfig has the settings that all writers of a sync share. The flags of weft sync set them.
//
//	type WriterConfig struct {
//		Mode string              `json:"mode"`
//		Sync syncconfig.Settings `json:"sync"`
//	}
//
//	func (c *WriterConfig) SyncSettings() syncconfig.Settings { return c.Sync }
package syncconfig

import "github.com/weft-hadoop/weft/internal/tablesync/rowsync"

// Settings is the type of a writer's setting "sync". The engine applies it. A writer needs only three of its methods:
// Validate; Removes, which says that deleted rows leave the target; and MarkColumn,
// which names the column that marks deleted rows, or returns "".
type Settings = rowsync.RecentSettings

// Config is the settings of a plugins.SyncTarget. Its one method is SyncSettings() Settings.
type Config = rowsync.Config
