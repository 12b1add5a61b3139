package mongodb

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/syncconfig"
)

// The values of WriterConfig.WriteMode.
const (
	modeInsert = "insert"
	modeUpsert = "upsert"
	modeSync   = "sync"
)

// WriterConfig has the settings of the writer.
type WriterConfig struct {
	Connection
	WriteMode  string                 `json:"writeMode" values:"insert,upsert,sync" doc:"insert adds documents. upsert changes the document with the key of a row. sync also deletes the others."`
	IDColumn   []string               `json:"idColumn" doc:"The columns whose values become _id. The default is the column _id, or else the primary key of the source."`
	ReplaceKey []string               `json:"replaceKey" level:"advanced" doc:"Lets an upsert replace the whole document that has these fields of a row, whatever its _id is."`
	Truncate   bool                   `json:"truncate" doc:"Deletes all earlier documents. The indexes stay."`
	Sync       rowsync.RecentSettings `json:"sync" level:"advanced" doc:"The settings of mode sync."`
	Column     []Field                `json:"column" level:"old" type:"list of strings or objects" doc:"One field for each column of the reader, in jobs of FlinkX and DataX."`
}

func (c *WriterConfig) syncs() bool { return c.WriteMode == modeSync }

// Validate implements plugins.Config.
func (c *WriterConfig) Validate() []plugins.Finding {
	found := append(c.Connection.Validate(), c.Sync.ValidateMode("writeMode", c.syncs(), c.dialect)...)
	found = append(found, c.validateFields()...)
	switch {
	case c.WriteMode != modeInsert && c.WriteMode != modeUpsert && !c.syncs():
		return append(found, plugins.Misconfigured("writeMode", fmt.Sprintf("%q is none of insert, upsert, sync", c.WriteMode), ""))
	case len(c.ReplaceKey) > 0 && (c.WriteMode != modeUpsert || len(c.IDColumn) > 0):
		return append(found, plugins.Misconfigured("replaceKey", "replaceKey needs writeMode upsert, and no idColumn", ""))
	case c.Truncate && c.syncs():
		return append(found, plugins.Misconfigured("truncate", "truncate deletes the documents that a sync compares", "remove it"))
	}
	return found
}

var _ syncconfig.Config = (*WriterConfig)(nil)

// SyncSettings implements syncconfig.Config.
func (c *WriterConfig) SyncSettings() syncconfig.Settings { return c.Sync }
