package sqlconfig

import (
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// TargetNames are the rules of a database for the names of tables.
type TargetNames struct {
	sqlconn.Naming
	// MaxBytes and MaxCharacters limit a name; 0 for no limit.
	MaxBytes, MaxCharacters int
}

// Target implements plugins.TableTarget.
func (c *Config) Target(system sqlconn.System, names TargetNames, source plugins.Table) (plugins.Edits, string, error) {
	if c.Names == sqlddl.NamesKeep {
		names.FoldName = nil
	}
	edits, t, err := c.TargetOf(system, names.Naming, source)
	if err != nil {
		return nil, "", err
	}
	const hint = "give the table another name with as in its rule"
	for _, name := range []string{t.Schema, t.Name} {
		switch {
		case names.MaxBytes > 0 && len(name) > names.MaxBytes:
			return nil, "", sqlconn.Fatal("", plugins.ReasonConfig, hint, "the name %q has %d bytes, but the target allows %d", name, len(name), names.MaxBytes)
		case names.MaxCharacters > 0 && utf8.RuneCountInString(name) > names.MaxCharacters:
			return nil, "", sqlconn.Fatal("", plugins.ReasonConfig, hint, "the name %q has %d characters, but the target allows %d", name, utf8.RuneCountInString(name), names.MaxCharacters)
		case !utf8.ValidString(name) || strings.ContainsRune(name, 0):
			return nil, "", sqlconn.Fatal("", plugins.ReasonConfig, hint, "the name %q is not valid text", name)
		}
	}
	if sqlconn.IsOwn(t.Name) || strings.EqualFold(t.Name, c.CheckpointTable) {
		return nil, "", sqlconn.Fatal("", plugins.ReasonConfig, hint, "the name %q is reserved for weft's own tables", t.Name)
	}
	template := c.FirstDatabase(system)
	switch database := strings.NewReplacer("{table}", source.Name, "{schema}", source.Schema).Replace(template); {
	case system.DatabaseIsSchema && t.Schema == "":
		t.Schema = database
	case !system.DatabaseIsSchema && database != template: // the database differs between tables
		return edits, database + "/" + t.String(), nil
	}
	return edits, t.String(), nil
}
