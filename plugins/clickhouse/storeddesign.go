package clickhouse

import (
	"encoding/json"

	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
)

// storedDesign is listedTable.made. It also tells what stays the owner's in a table that was handed over to weft.
type storedDesign struct {
	schemachange.Stored
	// HasOwnersOrder says that neither the source nor a job has chosen the ORDER BY.
	HasOwnersOrder bool `json:"owners_order,omitempty"`
	// OwnersNulls names the columns that the owner has made Nullable.
	OwnersNulls []string `json:"owners_nulls,omitempty"`
}

// parseDesign returns nil if the text has no design.
func parseDesign(text string) (s *storedDesign) {
	if json.Unmarshal([]byte(text), &s) != nil {
		return nil
	}
	return s
}

// designText returns what the run stores.
func (m *migrator) designText(made *schemachange.Stored) string {
	s := storedDesign{Stored: *made, HasOwnersOrder: m.hasOwnersOrder() && !m.losesOrder(), OwnersNulls: m.ownersNulls()}
	text, _ := json.Marshal(s) // it has only texts and booleans
	return string(text)
}

// ownersNulls returns storedDesign.OwnersNulls.
func (m *migrator) ownersNulls() (names []string) {
	if stored := parseDesign(m.listed.made); stored != nil {
		return stored.OwnersNulls
	}
	for _, c := range m.table.columns {
		if c.isNullable() && m.driver.Stored == nil {
			names = append(names, c.name)
		}
	}
	return names
}
