package rowsync

import (
	"cmp"
	"fmt"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Settings are the keys below "sync" in the parameters of a writer.
type Settings struct {
	Deletes         string `json:"deletes" level:"advanced" values:"apply,mark,keep" default:"apply" doc:"What happens to a row that the source no longer has. mark writes the time into deletedColumn."`
	DeletedColumn   string `json:"deletedColumn" level:"advanced" default:"deleted_at" doc:"The column for deletes mark. The job must deliver it, with NULL in each row."`
	AllowMassDelete bool   `json:"allowMassDelete" level:"advanced" doc:"Lets a sync empty a table, or delete more than half of one with 1,000 rows or more."`
	TakeOver        bool   `json:"takeOver" level:"advanced" doc:"Lets the first sync change a table with rows that weft has not written."`
	ReplaceOldDay   bool   `json:"replaceOldDay" level:"advanced" level.elasticsearch:"hidden" level.hbase:"hidden" level.mongodb:"hidden" doc:"Lets a sync replace the snapshot of a day although it has written a later one."`
	KeepDays        int    `json:"keepDays" level:"advanced" level.elasticsearch:"hidden" level.hbase:"hidden" level.mongodb:"hidden" doc:"How many daily snapshots stay. A sync removes its older days. 0 keeps all."`
}

// The values of Settings.Deletes.
const (
	Apply = "apply"
	Mark  = "mark"
	Keep  = "keep"
)

// Validate reports the findings under the key sync.
func (s Settings) Validate() []plugins.Finding {
	switch {
	case !s.Removes() && s.Deletes != Mark && s.Deletes != Keep:
		return []plugins.Finding{plugins.Misconfigured("sync.deletes", fmt.Sprintf("%q is none of apply, mark, keep", s.Deletes), "")}
	case s.DeletedColumn != "" && s.Deletes != Mark:
		return []plugins.Finding{plugins.Misconfigured("sync.deletedColumn", "only deletes mark uses this column", "").
			WithAdvice(remedy.Hint("add %s", remedy.Deletes.To("mark")))}
	case s.KeepDays < 0:
		return []plugins.Finding{plugins.Misconfigured("sync.keepDays", fmt.Sprintf("%d is no number of days", s.KeepDays), "0 keeps all days")}
	}
	return nil
}

// Removes reports whether deleted rows leave the target.
func (s Settings) Removes() bool { return s.Deletes == "" || s.Deletes == Apply }

// MarkColumn returns the column that marks deleted rows; "" if there is none.
func (s Settings) MarkColumn() string {
	if s.Deletes != Mark {
		return ""
	}
	return cmp.Or(s.DeletedColumn, "deleted_at")
}

// Config is the settings of a writer that can sync.
type Config interface {
	// SyncSettings returns the setting "sync". It may be zero if the job is no sync.
	SyncSettings() RecentSettings
}

// ValidateFor is Validate for a sync into a target with these abilities.
func (s RecentSettings) ValidateFor(a plugins.SyncAbilities) []plugins.Finding {
	const hint = "leave it out, or sync into a database"
	found := s.Validate()
	switch {
	case len(found) > 0 || a.ChangesRows():
	case !s.Removes():
		text := fmt.Sprintf("a sync replaces all rows of this target, so it cannot %s deleted rows", s.Deletes)
		found = append(found, plugins.Misconfigured("sync.deletes", text, hint))
	case a.FollowsColumn():
	case s.HasColumn() && a.Renews:
		found = append(found, plugins.Misconfigured("sync.by", "a column does not tell which rows of this target must go", "use log, or leave it out"))
	case s.HasColumn() || s.HasLog() && !a.Renews:
		found = append(found, plugins.Misconfigured("sync.by", "a sync replaces all rows of this target, so it must read all", hint))
	}
	return found
}

// ValidateMode is Validate for a writer that has other modes, too. mode is the setting that makes it sync.
func (s RecentSettings) ValidateMode(mode string, syncs bool, d plugins.Dialect) []plugins.Finding {
	switch {
	case !syncs && !s.IsZero():
		return append(s.Validate(), plugins.Finding{Severity: plugins.Warn, Key: "sync", Hint: "remove it",
			Text: fmt.Sprintf(`option "sync" has no effect without %q: "sync"`, mode)})
	case syncs && (d == plugins.DialectFlinkX || d == plugins.DialectDataX):
		return []plugins.Finding{plugins.Misconfigured(mode, "only a native job can sync", "weft sync --save writes one")}
	}
	return s.Validate()
}

// ValidatePart refuses the ways that a sync of one part of a table cannot take. A position belongs to a whole table.
func (s RecentSettings) ValidatePart(part plugins.Part) []plugins.Finding {
	if len(part) == 0 || !s.HasLog() && !s.HasColumn() {
		return nil
	}
	return []plugins.Finding{plugins.Misconfigured("sync.by", fmt.Sprintf("a sync of the partition %s compares all its rows", part), "leave it out")}
}
