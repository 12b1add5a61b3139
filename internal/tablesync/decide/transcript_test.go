package decide

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// A transcript has one story in each block. The events stand above a dashed line, one in a line. Below it stand the state
// and the action after each of them. Rewrite the files with
//
//	go test ./internal/tablesync/decide -run Transcripts -rewrite
//
// and commit the difference only if you understand it.
var rewrite = flag.Bool("rewrite", false, "write what Decide answers into the transcripts")

func TestTranscripts(t *testing.T) {
	names, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(names) == 0 {
		t.Fatalf("no transcripts: %v", err)
	}
	for _, name := range names {
		t.Run(strings.TrimSuffix(filepath.Base(name), ".txt"), func(t *testing.T) {
			want, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			got := play(t, string(want))
			if *rewrite {
				if err := os.WriteFile(name, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
			} else if diff := cmp.Diff(strings.Split(string(want), "\n"), strings.Split(got, "\n")); diff != "" {
				t.Errorf("%s tells another story (-file +machine):\n%s", name, diff)
			}
		})
	}
}

// play returns a transcript with the answers of Decide.
func play(t *testing.T, text string) string {
	var stories []string
	for block := range strings.SplitSeq(strings.TrimSpace(text), "\n\n") {
		events, _, _ := strings.Cut(block, "\n----")
		story := events + "\n----\n"
		var table Table
		for text := range strings.SplitSeq(events, "\n") {
			if strings.HasPrefix(text, "#") {
				continue
			}
			l := parseLine(text)
			if kind, isJob := kinds[l.verb]; isJob {
				table = New(l.job(kind))
			} else {
				var action Action
				table, action = Decide(table, l.event(t))
				story += render(table, action)
			}
			if len(l.values) > 0 {
				t.Fatalf("%q has unknown words: %v", text, l.values)
			}
		}
		stories = append(stories, story)
	}
	return strings.Join(stories, "\n")
}

var (
	kinds = map[string]Kind{"sync": Sync, "topic": Topic, "history": History}
	now   = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
)

// line is a verb with words such as "lost" or "changes=3". A hyphen in a value stands for a space.
type line struct {
	verb   string
	values map[string]string
}

func parseLine(text string) line {
	words := strings.Fields(text)
	l := line{verb: words[0], values: map[string]string{}}
	for _, word := range words[1:] {
		key, value, _ := strings.Cut(word, "=")
		l.values[key] = strings.ReplaceAll(value, "-", " ")
	}
	return l
}

// text takes a word out of the line, so that a misspelled one remains.
func (l line) text(key, otherwise string) string {
	value, ok := l.values[key]
	delete(l.values, key)
	if !ok {
		return otherwise
	}
	return value
}

func (l line) has(key string) bool { return l.text(key, "absent") != "absent" }

// ago returns the zero time for a missing word.
func (l line) ago(key, otherwise string) time.Time {
	age, err := time.ParseDuration(l.text(key, otherwise))
	if err != nil {
		return time.Time{}
	}
	return now.Add(-age)
}

func (l line) job(kind Kind) Job {
	return Job{Kind: kind, OnGap: OnGap(l.text("on-gap", "")), IsMergeable: l.has("mergeable"), Audit: l.schedule(),
		Rebuilds: l.has("rebuild"), Prunes: l.has("prune"), RetriesBefore: l.ago("retries-before", "0s"), HasOneTable: l.has("only-table"),
		Stream: StreamSupport{HasSlot: !l.has("no-slot"), Database: l.text("database", "db1"), ReadsSnapshot: l.has("snapshot"),
			VerifiesChecksums: l.has("verify-checksum")}}
}

// schedule has the phase 0, so a table takes its turn at each multiple of the period.
func (l line) schedule() audit.Schedule {
	s := audit.NewSchedule("", l.text("compare-every", ""), l.text("on-gap", "") == string(FailOnGap))
	s.Phase = 0
	return s
}

// event describes a healthy table at the position p1, unless the words say otherwise.
func (l line) event(t *testing.T) Event {
	switch l.verb {
	case "inspected":
		return l.inspected()
	case "remembered":
		return Remembered{HasPosition: l.has("has-position"), IsRecordBehind: l.has("record-behind"), HasChangedLately: l.has("changed-lately"),
			HasOwnRecord: l.has("own-record"), OthersEndStream: l.has("others-end-stream")}
	case "left":
		return LeftStream{Because(StreamRefused, l.text("why", ""))}
	case "streamed":
		return Streamed{}
	case "spooled":
		changes, _ := strconv.ParseInt(l.text("changes", "0"), 10, 64) // a wrong number shows in the answer
		e := Spooled{From: cdc.Position(l.text("from", "p1")), Changes: changes, Gap: l.text("gap", ""), IsLost: l.has("lost"),
			IsTruncated: l.has("truncated"), Unordered: l.text("unordered", "")}
		if gap := l.text("ddl", "absent"); gap != "absent" {
			e.DDL = &DDL{Gap: gap, IsReadable: !l.has("unreadable")}
		}
		return e
	case "planned":
		return Planned{Fingerprint: l.text("fingerprint", "f1"), AltersTarget: l.has("alters-target"), KeepsRows: l.has("keeps-rows")}
	case "refused":
		return Refused{Because(CannotApply, l.text("why", ""))}
	case "target":
		return TargetInspected{HasRows: !l.has("empty"), Refusal: l.text("refusal", "")}
	case "replayed":
		return Replayed{Gap: l.text("gap", ""), IsTruncated: l.has("truncated")}
	}
	t.Fatalf("no event %q", l.verb)
	return nil
}

func (l line) inspected() Inspected {
	stored := Position{At: cdc.Position(l.text("at", "p1")), Invalid: Because(InvalidPosition, l.text("invalid", "")), IsInStream: l.has("in-stream"),
		IsOfJob: !l.has("other-job"), Fingerprint: "f1", DirtyRowsTried: l.ago("dirty-tried", ""),
		HasStaleColumns: l.has("stale"), IsSourceUnknown: l.has("unknown-source"), MayOverlap: l.has("may-overlap"),
		Source: cdc.TableState{Definition: "d1", Storage: "s1", Dependencies: "t1", Partitioning: partitions(l.text("had-days", ""))}}
	stored.Audit = audit.State{Repairs: !l.has("old-mirror"), Proved: l.ago("compared", "1h"), Pass: audit.Pass{Began: l.ago("pass-began", "")},
		NeedsComparison: l.text("needs-comparison", "")}
	if l.has("new-target") {
		stored = Position{Invalid: ReasonNewTarget}
	}
	source := cdc.TableState{Unlogged: l.text("unlogged", ""), Remedy: l.text("remedy", ""), Unordered: l.text("unordered", ""),
		Definition: l.text("definition", "d1"), Storage: l.text("storage", "s1"), Dependencies: l.text("types", "t1"),
		Partitioning: partitions(l.text("has-days", ""))}
	streams := map[string]StreamKind{"": StreamToEnd, "endless": EndlessStream, "none": NoStreamOffered}
	return Inspected{Now: now, Stored: stored, Source: source, Stream: streams[l.text("stream", "")], IsAudited: l.has("audited"),
		IsRedefined: l.has("redefined")}
}

// partitions has one for each digit, from that day to the next.
func partitions(days string) *cdc.Partitioning {
	if days == "" {
		return nil
	}
	p := &cdc.Partitioning{Column: "day"}
	for _, day := range days {
		p.Parts = append(p.Parts, cdc.Partition{Name: string(day), HasRange: true, From: string(day), To: string(day + 1), HasOnlyLoggedRows: true})
	}
	return p
}

func render(t Table, a Action) string {
	text := fmt.Sprintf("%s: %s", t.State, a.Do)
	if a.AppliesChanges {
		text += ", after the spooled changes"
	}
	if a.Maintenance != nil {
		text += ", and follow the partitions"
		for _, r := range a.Maintenance.Dropped {
			text += fmt.Sprintf(", without the rows from %s to %s", r.From, r.To)
		}
	}
	if !a.Why.IsZero() {
		text += fmt.Sprintf(" [%s] %s", a.Why.Code, a.Why.Text)
	}
	if a.Why.Remedy != "" {
		text += " (remedy: " + a.Why.Remedy + ")"
	}
	return text + "\n"
}
