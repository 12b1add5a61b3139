package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/plugins"
)

// Side is the reader or the writer of a JobText.
type Side struct {
	// Plugin is empty if the text names none that exists. Connection is the name of its connection, or empty.
	Plugin, Connection string
	// Settings describes the plugin's settings, without those that the connection decides.
	Settings []plugins.Setting
	// LoginKeys are the settings that say where and how the plugin logs in.
	LoginKeys []string
	// CanList says that Draft.Tables and Draft.TestLogin work with the plugin.
	CanList bool
}

// Side describes the reader or the writer.
func (d *Draft) Side(t *JobText, side string) Side { return Side(d.draft.Side(&t.text, side)) }

// URLExamples returns URLs of databases and folders, one for each kind that the plugins have.
func (c *Client) URLExamples() (examples []string) { return draft.URLExamples(c.env) }

// SetPlugin replaces the reader or the writer by one of a plugin, without settings. A new writer needs an empty
// target. The rules for tables are removed if a reader has no tables.
func (d *Draft) SetPlugin(t *JobText, side, name string) error {
	return exported(d.draft.SetPlugin(&t.text, side, name))
}

// SetLocation points the reader or the writer to a URL or a named connection, as CopyOptions has them. The old login
// is removed. If the plugin stays the same, so do its other settings. Otherwise a new target must be empty.
// password may be empty. After an error the text may be partly changed.
func (d *Draft) SetLocation(t *JobText, side, where, password string) (err error) {
	return exported(d.draft.SetLocation(&t.text, side, where, password))
}

// Tables lists the tables of the reader in a schema, or in its own. The rest of the job may be missing.
func (d *Draft) Tables(ctx context.Context, t *JobText, schema string) ([]plugins.Table, error) {
	result, err := d.draft.Tables(ctx, &t.text, schema)
	return result, exported(err)
}

// TestLogin logs in to the server of the reader or the writer. It returns the number of a reader's tables, or -1.
func (d *Draft) TestLogin(ctx context.Context, t *JobText, side string) (tables int, err error) {
	tables, err = d.draft.TestLogin(ctx, &t.text, side)
	return tables, exported(err)
}

// Modes returns the modes that the writer has, and the one in effect. That is empty if the settings are those of none.
func (d *Draft) Modes(t *JobText) (all []plugins.LoadMode, current plugins.LoadMode) {
	return d.draft.Modes(&t.text)
}

// SetMode says what happens to the rows that the target has, by the rules of BuildCopy.
func (d *Draft) SetMode(t *JobText, mode plugins.LoadMode) error {
	return exported(d.draft.SetMode(&t.text, mode))
}

// KeepMode adapts the mode of a writer that needs an empty target, if a change has made the job incremental or full.
func (d *Draft) KeepMode(before, after *JobText) error {
	return exported(d.draft.KeepMode(&before.text, &after.text))
}

// KeySetting returns the setting in which the writer takes a list of key columns; "" if it has none.
func (d *Draft) KeySetting(t *JobText) string { return d.draft.KeySetting(&t.text) }

// SyncAbility says how a job can keep its tables current.
type SyncAbility struct {
	// IsSync says that the job is a sync, or that PreferSync can make it one when it has a target.
	IsSync bool
	// CanCompare says that the target can change single rows. HasWays says that SetWay works.
	CanCompare, HasWays bool
	// TakesOnlyLog says that no column can be such a way.
	TakesOnlyLog bool
	// ReplacesKeyless says that the target takes tables without a key, by sending all their rows. ComparesKeyless says that
	// it then changes only those that differ.
	ReplacesKeyless, ComparesKeyless bool
}

// SyncAbility looks at the writer. It connects to nothing.
func (d *Draft) SyncAbility(t *JobText) SyncAbility {
	return SyncAbility(d.draft.SyncAbility(&t.text))
}

// PreferSync makes the job a sync, unless it is incremental or its writer cannot sync.
func (d *Draft) PreferSync(t *JobText) error { return exported(d.draft.PreferSync(&t.text)) }

// Schemas lists the schemas in the database of the reader or the writer. It returns none for a system without them.
func (d *Draft) Schemas(ctx context.Context, t *JobText, side string) ([]string, error) {
	names, err := d.draft.Schemas(ctx, &t.text, side)
	return names, exported(err)
}

// TargetPlace is what the database or the folder of a target has.
type TargetPlace struct {
	// Schema is the one of Schemas that the job writes into; empty for that of the connection.
	Schema  string
	Schemas []string
	Tables  []plugins.Table
	// IsMissing says that the folder or the file does not exist yet.
	IsMissing bool
}

// TargetPlace logs in to the target, and lists what it has.
func (d *Draft) TargetPlace(ctx context.Context, t *JobText) (TargetPlace, error) {
	place, err := d.draft.TargetPlace(ctx, &t.text)
	return TargetPlace(place), exported(err)
}

// SetTargetSchema lets the writer write into a schema, or into that of its connection.
func (d *Draft) SetTargetSchema(t *JobText, schema string) error {
	return exported(d.draft.SetTargetSchema(&t.text, schema))
}
