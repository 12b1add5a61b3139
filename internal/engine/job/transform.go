package job

// Transform filters rows and changes columns. All its expressions see the columns of the source.
type Transform struct {
	// Where keeps the rows for which it is true; empty keeps all.
	Where string `json:"where,omitempty"`
}
