package rowsync

// KeptTypes is the part of a table's record that a writer reads itself, because it plans its schema changes before the
// engine has looked at the record.
type KeptTypes struct {
	// KeepsTypes says that the table is the original from which its source was made in another system. The types of that
	// source are wider only by their translation, so the table keeps its own.
	KeepsTypes bool `json:"keeps_types,omitempty"`
}
