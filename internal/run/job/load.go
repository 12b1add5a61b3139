package job

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// Start says how the client has started a run. The ledger of the target orders its loads by it. It is zero for the rounds
// of a repeated run, and if it is unknown.
type Start struct {
	// IsNamed says that the user has chosen the run id.
	IsNamed bool `json:"named,omitempty"`
	// FirstTry is when the run id was started. A retry keeps it, and --again renews it.
	FirstTry time.Time `json:"first_try"`
	// LogicalDate is the time for which a scheduler runs the job; zero if it has named none.
	LogicalDate time.Time `json:"logical_date,omitzero"`
	// ClockDates has the values of ${today}, ${yesterday} and ${now} in the job. It is set only with LogicalDate.
	ClockDates []string `json:"clock_dates,omitempty"`
	// HasGivenUp says that the start has ended an unfinished run, as --give-up asks.
	HasGivenUp bool `json:"gave_up,omitempty"`
}

// maxZoneAhead is how far the logical date of today can be in the future, because it may be a day in any time zone.
const maxZoneAhead = 24 * time.Hour

// OrderingDate returns the logical date, unless that is in the future. Such a date would keep all later runs from loading.
func (s Start) OrderingDate() time.Time {
	if time.Until(s.LogicalDate) >= maxZoneAhead {
		return time.Time{}
	}
	return s.LogicalDate
}

// HasLedger is false for a run without a Start, which a ledger may not know.
func (s Start) HasLedger() bool { return !s.FirstTry.IsZero() }

// LedgerPlace says where the loads of a target are recorded.
type LedgerPlace string

// The places of a ledger.
const (
	LedgerInTarget      LedgerPlace = "target"
	LedgerInStateFolder LedgerPlace = "state folder"
)

// Promise says what holds across runs.
func (p LedgerPlace) Promise() string {
	if p == LedgerInTarget {
		return "the target records its loads, so a retry is safe on any machine"
	}
	return "only the state folder records the loads, so a retry needs the same folder"
}

// EarlierLoad says why a run has succeeded without moving a row: the ledger had its load already.
type EarlierLoad struct {
	// Committed is when the load has ended.
	Committed time.Time `json:"committed"`
	// ReplacedBy is the run that has replaced its rows since, if there is one.
	ReplacedBy string `json:"replaced_by,omitempty"`
	// Run is set if the load is that of another run, which has appended the same files.
	Run string `json:"run_id,omitempty"`
}

// AppendedFiles identifies the files of an append, with the transforms of their rows.
type AppendedFiles struct {
	Count  int64  `json:"count"`
	Digest string `json:"digest"`
}

// HasPositionOfCall reports whether each call of an old tool's command has a position of its own.
func (s *Spec) HasPositionOfCall() bool {
	var reader struct{ PositionName string }
	_ = json.Unmarshal(s.Reader.Config, &reader) // no plugin can be made from invalid JSON
	return s.FrontEnd() == remedy.Sqoop || jobsetting.IsCallPosition(reader.PositionName)
}

// LoadSettings returns the settings that decide which rows a run reads, and those that decide what it writes. Neither has
// a secret.
func (s *Spec) LoadSettings() (reads, writes string) {
	masked := s.Masked()
	var reader struct{ Column any }
	var writer any
	_ = json.Unmarshal(masked.Reader.Config, &reader) // no plugin can be made from invalid JSON
	_ = json.Unmarshal(masked.Writer.Config, &writer) // the same
	return s.readsOf(s.SelectingSettings(false)), settingsText(s.Writer.Plugin, writer, masked.Transforms, reader.Column)
}

// EqualReads returns the first result of LoadSettings for jobs that name the same source in other ways. A rule of a job with
// many tables writes a list such as ["shop.orders"], where a job with one table may write "orders".
func (s *Spec) EqualReads() (reads []string) {
	selecting := s.SelectingSettings(false)
	for _, key := range []string{"table", "index", "path"} {
		value := selecting[key]
		if list, isList := value.([]any); isList && len(list) == 1 {
			value = list[0]
		}
		name, isOne := value.(string)
		if !isOne {
			continue
		}
		forms := []any{name, []any{name}}
		if _, table, hasSchema := strings.Cut(name, "."); hasSchema && key == "table" {
			forms = append(forms, table, []any{table})
		}
		for _, form := range forms {
			other := maps.Clone(selecting)
			other[key] = form
			reads = append(reads, s.readsOf(other))
		}
	}
	return reads
}

func (s *Spec) readsOf(selecting map[string]any) string {
	if s.HasPositionOfCall() {
		delete(selecting, "positionName")
	}
	return settingsText(s.Reader.Plugin, selecting, s.Filter(), s.Range, s.Setting.Limit)
}

func settingsText(parts ...any) string {
	data, _ := json.Marshal(parts) // all parts come from JSON
	return string(data)
}

// DateLike matches digits that may be a month, a day or a time. They are its group 2.
var DateLike = lazyregexp.New(`(^|\D)((?:19|20|21)\d\d[-_/.]?(?:0[1-9]|1[0-2])(?:[-_/.]?(?:0[1-9]|[12]\d|3[01])(?:[-_T ]?\d\d(?:[-_:]?\d\d){0,2})?)?)($|\D)`)

// dateBeforeYear matches a date such as 31.01.2026 or 01-31-2026, in the groups of DateLike.
var dateBeforeYear = lazyregexp.New(`(^|\D)([0-3]\d[-_/.][0-3]\d[-_/.](?:19|20|21)\d\d)($|\D)`)

// WithoutDates replaces each date by a star.
func WithoutDates(text string) string {
	for _, date := range []*regexp.Regexp{DateLike(), dateBeforeYear()} {
		text = date.ReplaceAllString(text, "$1*$3")
		text = date.ReplaceAllString(text, "$1*$3") // one character may end a date and precede the next
	}
	return text
}

// DatesIn returns the matches of DateLike, separated by spaces.
func DatesIn(text string) string {
	var dates []string
	for {
		match := DateLike().FindStringSubmatchIndex(text)
		if match == nil {
			return strings.Join(dates, " ")
		}
		start, end := match[4], match[5]
		dates = append(dates, text[start:end])
		text = text[end:]
	}
}

// DatedSource returns the reader's settings that have a date, with those that name its tables or files, and the filters.
// Options such as an encoding do not change it.
func (s *Spec) DatedSource() string {
	kept := slices.Concat(placeKeys, sourceKeys)
	selecting := s.SelectingSettings(false)
	maps.DeleteFunc(selecting, func(key string, value any) bool {
		return !slices.Contains(kept, key) && !DateLike().MatchString(settingsText(value))
	})
	return s.readsOf(selecting)
}

// sourceKeys are the reader's settings beside placeKeys that tell the sources of one day apart.
var sourceKeys = []string{"connection", "address", "defaultFS", "bucket", "path", "sheet", "index", "collection", "topic", "where", "query", "filter"}

// NeedsEmptyTarget reports whether the run of a plan is refused if its target has any row.
func (p *Plan) NeedsEmptyTarget(spec *Spec) bool {
	return spec.Setting.RequireEmptyTarget && !p.ChecksTargetItself(spec) && !p.HasStartLocation()
}

// ChecksTargetItself is true for a back-fill, a history, and an increment or new files after earlier ones. They expect rows
// in their target.
func (p *Plan) ChecksTargetItself(spec *Spec) bool {
	return spec.Range != nil || p.StartLocation != "" || p.History != nil || p.NewFiles != nil && !p.NewFiles.IsFirst
}

// HasStartLocation reports whether the job names the value after which its first incremental run reads.
func (p *Plan) HasStartLocation() bool {
	n := p.Increment
	return n != nil && n.Source.Start != nil && *n.Source.Start != ""
}
