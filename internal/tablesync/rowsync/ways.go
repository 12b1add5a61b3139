package rowsync

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// RecentSettings add the ways by which a sync finds changes: a comparison, a column, or a log.
type RecentSettings struct {
	Settings
	By           jobsetting.Strings `json:"by" level:"advanced" type:"string or list of strings" doc:"compare; log, which reads the changes from the log of MySQL, MariaDB, PostgreSQL or MongoDB, or from a topic of changes; or the COLUMN or TABLE.COLUMN of the source that grows with each change. With a column a sync reads only recent rows, and sees no deletes."`
	LookBack     jobsetting.Text    `json:"lookBack" level:"advanced" type:"string or number" doc:"How far below its position a sync by a column reads, to find late commits. The default is 1h for times, also as numbers since 1970, and 1000 rows for other numbers."`
	CompareEvery string             `json:"compareEvery" level:"advanced" doc:"How often a sync by a column or by log checks all rows of a table, such as 24h, or never. The default is 168h."`
	OnGap        string             `json:"onGap" level:"advanced" values:"compare,fail,skip" default:"compare" doc:"What a sync by log does with a table whose changes the log may lack. A topic cannot be compared, so only skip lets its sync go on."`
	AuditBudget  float64            `json:"auditBudget" level:"advanced" default:"5" doc:"The percentage of the time in which the audit of a sync by log may read."`
}

// byCompare stands in the place of a column for tables that are always compared.
const byCompare = "compare"

// IsZero reports whether nothing is set.
func (s RecentSettings) IsZero() bool {
	return s.Settings == Settings{} && len(s.By) == 0 && s.LookBack == "" && s.CompareEvery == "" && s.OnGap == "" && s.AuditBudget == 0
}

// HasColumn reports whether some table may be synced by a column.
func (s RecentSettings) HasColumn() bool {
	return slices.ContainsFunc(s.By, func(entry string) bool { return entry != byCompare && !isByLog(entry) })
}

// Validate reports the findings under the key sync.
func (s RecentSettings) Validate() []plugins.Finding {
	found := s.Settings.Validate()
	refuse := func(key string, hint plugins.Advice, format string, args ...any) {
		found = append(found, plugins.Misconfigured("sync."+key, fmt.Sprintf(format, args...), "").WithAdvice(hint))
	}
	for _, entry := range s.By {
		if slices.Contains(strings.Split(entry, "."), "") {
			refuse("by", remedy.Hint("write compare, log, COLUMN or TABLE.COLUMN"), "%q has an empty name", entry)
		}
	}
	if !s.HasColumn() && (s.LookBack != "" || s.CompareEvery != "" && !s.HasLog()) {
		refuse("by", remedy.Hint("add %s", remedy.By.To("COLUMN")), "lookBack and compareEvery need a column to sync by")
	}
	switch {
	case s.OnGap != "" && s.OnGap != CompareOnGap && s.OnGap != FailOnGap && s.OnGap != SkipGap:
		refuse("onGap", remedy.None, "%q is none of compare, fail, skip", s.OnGap)
	case s.OnGap == FailOnGap && !s.HasLog():
		refuse("onGap", remedy.Hint("add %s", remedy.By.To("log")), "only a sync by log has gaps")
	}
	_, isTime := s.LookBackTime()
	if _, isNumber := s.LookBackNumber(); !isTime && !isNumber {
		refuse("lookBack", remedy.Hint("write 90m for times, or 5000 for numbers"), "%q is no duration and no whole number from 0 on", s.LookBack)
	}
	if every, err := time.ParseDuration(s.CompareEvery); s.CompareEvery != "" && s.CompareEvery != "never" && (err != nil || every <= 0) {
		refuse("compareEvery", remedy.Hint("write it like 24h, or never"), "%q is no positive duration", s.CompareEvery)
	}
	switch {
	case s.AuditBudget != 0 && !(s.AuditBudget >= minAuditBudget && s.AuditBudget <= 100):
		refuse("auditBudget", remedy.Hint("%s turns the audit off", remedy.CompareEvery.To("never")), "%v is no percentage from %v to 100", s.AuditBudget, minAuditBudget)
	case s.AuditBudget != 0 && !s.HasLog():
		refuse("auditBudget", remedy.Hint("add %s", remedy.By.To("log")), "only a sync by log has an audit")
	}
	return found
}

const minAuditBudget, defaultAuditBudget = 0.5, 5

// AuditShare returns the share of the time in which the audit may read, between 0 and 1.
func (s RecentSettings) AuditShare() float64 { return cmp.Or(s.AuditBudget, defaultAuditBudget) / 100 }

// LookBackTime returns the look-back in a column of times, unless the setting is no duration.
func (s RecentSettings) LookBackTime() (time.Duration, bool) {
	if s.LookBack == "" {
		return time.Hour, true
	}
	d, err := time.ParseDuration(string(s.LookBack))
	return d, err == nil && d >= 0
}

// LookBackNumber returns the look-back in a column of numbers, unless the setting is no number.
func (s RecentSettings) LookBackNumber() (int64, bool) {
	if s.LookBack == "" {
		return 1000, true
	}
	n, err := strconv.ParseInt(string(s.LookBack), 10, 64)
	return n, err == nil && n >= 0
}

// waysOf returns the entries of By that hold for a table with one of these names, without that name.
func (s RecentSettings) waysOf(names []string) []string {
	var wanted, general []string
	for _, entry := range s.By {
		if dot := strings.LastIndex(entry, "."); dot < 0 {
			general = append(general, entry)
		} else if slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, entry[:dot]) }) {
			wanted = append(wanted, entry[dot+1:])
		}
	}
	if wanted == nil {
		return general
	}
	return wanted
}

// ColumnOf returns the column by which a table with one of these names is synced, or else why it has none.
func (s RecentSettings) ColumnOf(names []string, columns []plugins.Column) (column, why string) {
	wanted := s.waysOf(names)
	if wanted == nil || slices.Contains(wanted, byCompare) {
		if s.HasLog() {
			return "", "the table is not synced by log"
		}
		return "", "no column is named for the table"
	}
	for _, name := range wanted {
		i := slices.IndexFunc(columns, func(c plugins.Column) bool { return c.Name == name })
		if i < 0 {
			i = slices.IndexFunc(columns, func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) })
		}
		if i >= 0 && columns[i].Constant == nil {
			return columns[i].Name, ""
		}
	}
	return "", "the source has no column " + strings.Join(wanted, " or ")
}

// Period returns compareEvery, or its default.
func (s RecentSettings) Period() string { return cmp.Or(s.CompareEvery, "168h") }

// IsComparisonDue reports whether the Period has passed since the last comparison.
func (s RecentSettings) IsComparisonDue(last, now time.Time) bool {
	every, err := time.ParseDuration(s.Period())
	return err == nil && now.Sub(last).Abs() >= every
}

// byLog stands in the place of a column for tables whose changes are read from the log of their database.
const byLog = "log"

// The values of RecentSettings.OnGap.
const (
	CompareOnGap = "compare"
	FailOnGap    = "fail"
	SkipGap      = "skip"
)

func isByLog(entry string) bool { return entry == byLog || strings.HasSuffix(entry, "."+byLog) }

// HasLog reports whether some table may be synced by log.
func (s RecentSettings) HasLog() bool { return slices.ContainsFunc(s.By, isByLog) }

// UsesLog reports whether a table with one of these names is synced by log.
func (s RecentSettings) UsesLog(names []string) bool {
	ways := s.waysOf(names)
	return slices.Contains(ways, byLog) && !slices.Contains(ways, byCompare)
}
