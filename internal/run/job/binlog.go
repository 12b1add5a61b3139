package job

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/cdc/history"
	"github.com/weft-hadoop/weft/plugins"
)

// Binlog is what a job with a binlogreader has beyond a history of MySQL. Its tables share one target, unless that has a HiveName.
type Binlog struct {
	history.OldLayout
	// Start is where the job begins in the log.
	Start changelog.Origin `json:"start,omitzero"`
	// HiveName is the writer's analyticalRules, and HiveColumns its tablesColumn. Groups has the name that distributeTable
	// gives a table of the source.
	HiveName    string                  `json:"hive_name,omitempty"`
	HiveColumns map[string][]HiveColumn `json:"hive_columns,omitempty"`
	Groups      map[string]string       `json:"groups,omitempty"`
}

// HiveColumn is one of tablesColumn.
type HiveColumn struct {
	// Key, Type and Comment are the name, the type and the comment of a column.
	Key     string `json:"key"`
	Type    string `json:"type"`
	Comment string `json:"comment,omitempty"`
}

// entryOf returns the key of a table in HiveColumns.
func (b *Binlog) entryOf(t plugins.Table) string {
	if b.HiveName == "" {
		for only := range b.HiveColumns {
			return only
		}
	}
	return cmp.Or(b.Groups[t.Name], t.Name)
}

func (b *Binlog) layoutOf(t plugins.Table) history.OldLayout {
	layout := b.OldLayout
	for _, c := range b.HiveColumns[b.entryOf(t)] {
		layout.Fields = append(layout.Fields, c.Key)
	}
	return layout
}

// targetOf returns the edits with which the writer takes the changes of a table.
func (b *Binlog) targetOf(t plugins.Table) (Edits, error) {
	if b.HiveName == "" {
		return nil, nil
	}
	entry := b.entryOf(t)
	if b.HiveColumns[entry] == nil {
		return nil, refusedName(fmt.Sprintf("tablesColumn of the writer has no table %q", entry), "add its columns there, or leave the table out of the reader")
	}
	name := strings.NewReplacer("${schema}", t.Schema, "${table}", entry).Replace(b.HiveName)
	return StoredEdits(plugins.Edits{"/tablesColumn": map[string][]HiveColumn{name: b.HiveColumns[entry]}})
}
