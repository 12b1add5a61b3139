package sqlddl

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/upgrade"
)

func (t Traits) lengthOf(name string) (length int, unit string) {
	if t.CountsCharacters {
		return utf8.RuneCountInString(name), "characters"
	}
	return len(name), "bytes"
}

// checkName says what is wrong with the name of a table or a column; "" if nothing is.
func (t Traits) checkName(name string) string {
	switch length, unit := t.lengthOf(name); {
	case name == "":
		return "is empty"
	case !utf8.ValidString(name) || strings.ContainsRune(name, 0):
		return "is not valid text"
	case t.NameLimit > 0 && length > t.NameLimit:
		return fmt.Sprintf("has %d %s, but the target allows %d", length, unit, t.NameLimit)
	}
	return ""
}

// OtherName returns a name for an index or a constraint of a table whose own name is too long or taken. It ends in a
// hash of both.
func (t Traits) OtherName(table, name string) string {
	suffix := fmt.Sprintf("_%08x", crc32.ChecksumIEEE([]byte(table+"\x00"+name)))
	for name != "" && t.checkName(name+suffix) != "" {
		_, size := utf8.DecodeLastRuneInString(name)
		name = name[:len(name)-size]
	}
	return name + suffix
}

// IndexNames returns the names of all indexes of a table. Its primary key is among them if it has a KeyName.
func (t *Table) IndexNames() (names []string) {
	if t.KeyName != "" {
		names = append(names, t.KeyName)
	}
	for _, index := range t.Indexes {
		names = append(names, index.Name)
	}
	for _, r := range t.Rules {
		if r.Kind != RuleCheck {
			names = append(names, r.Name)
		}
	}
	return names
}

// objectName returns the target's name of an index or a constraint. The next migration of an application drops it by its
// name, so that stays in the systems to which applications move. The run finds another one if it is taken.
func (d *designer) objectName(name, suffix string, columns []string, inSchema bool) string {
	if kept := d.keptName(name, suffix, columns, inSchema); kept != "" {
		return kept
	}
	return d.uniqueName(name, suffix, columns, inSchema && (!d.keepsSourceNames() || strings.EqualFold(name, d.Name.Name)))
}

// keptName returns the name under which weft has made an index or a constraint of this table already, if it has made that name
// unique; otherwise "". A table whose design is unknown counts as having all such names.
func (d *designer) keptName(name, suffix string, columns []string, inSchema bool) string {
	if d.Known == nil {
		return ""
	}
	for _, source := range []string{name, upgrade.CreatedNameByColumns(&d.source, suffix, columns)} {
		unique := d.uniqueName(source, suffix, columns, inSchema)
		isRelaxed := slices.ContainsFunc(d.Known.Relaxations(), func(r Relaxation) bool { return r.Name == unique })
		if source != "" && (d.Known.Design == nil || isRelaxed || d.Known.HasPart(d.traits, d.Name.Name, unique)) {
			return unique
		}
	}
	return ""
}

// keepsSourceNames is false for a table with another name, which may stand beside another copy of its source.
func (d *designer) keepsSourceNames() bool {
	_, takesApplications := d.dialect.(TranslationTarget)
	return takesApplications && strings.EqualFold(d.Name.Name, d.source.Name)
}

// nameKey follows chooseKey. An existing key keeps its name.
func (d *designer) nameKey() {
	_, canRename := d.dialect.(Renamer)
	name := d.fold(d.source.KeyName)
	isWanted := d.Known == nil || d.Known.design().KeyName != ""
	if canRename && isWanted && d.keepsSourceNames() && len(d.table.Key) > 0 && d.traits.checkName(name) == "" {
		d.table.KeyName = name
	}
}

// uniqueName puts the name of the table before a name that must be unique in the schema, and may not be. Its suffix keeps
// it apart from the names of tables.
func (d *designer) uniqueName(name, suffix string, columns []string, inSchema bool) string {
	table := d.Name.Name
	isKept := d.sameSystem && strings.EqualFold(table, d.source.Name)
	switch lower := strings.ToLower(name); {
	case name == "" || strings.HasPrefix(lower, "sqlite_autoindex_"):
		name = table + "_" + strings.Join(columns, "_") + "_" + suffix
	case inSchema && !isKept && (!strings.Contains("_"+lower+"_", "_"+strings.ToLower(table)+"_") || strings.EqualFold(name, table) || d.isColumn(name)):
		name = table + "_" + name + "_" + suffix
	}
	if name = d.fold(name); d.traits.checkName(name) != "" {
		return d.traits.OtherName(table, name)
	}
	return name
}

// isColumn reports whether a name is that of a column, after which MySQL names its indexes.
func (d *designer) isColumn(name string) bool { return d.table.Column(name) != nil }
