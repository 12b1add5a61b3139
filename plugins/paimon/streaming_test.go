//go:build long

package paimon_test

import (
	"strings"
	"testing"
)

const streamRefusal, onlyWriter = "a streaming job of Paimon", "--writer=onlyWriter=true"

// The library itself shows why weft refuses: the last update of an idle stream is lost.
func TestStreamingJobLosesItsUpdateBesideAnotherWriter(t *testing.T) {
	tb := pairs(t, fixed, `stream [1,"stream"]`, `write [1,"first"]`, `write [1,"second"]`, `stream [1,"last"]`, "stop")
	sameRows(t, "Java", tb.java("read"), []string{`{"id":1,"v":"second"}`})
}

func TestStreamingJobMustStopBeforeWeftWrites(t *testing.T) {
	for name, options := range map[string]string{"fixed": fixed, "dynamic": dynamic} {
		t.Run(name, func(t *testing.T) {
			source, tb := pairs(t, fixed, numbered(1, 9, "weft")), pairs(t, options, `stream [1,"stream"]`, `write [2,"batch"]`)
			for _, flags := range [][]string{{"--upsert", "--dry-run"}, {"--upsert"}, {"--replace"}, {"--append"}} {
				tb.weft("copy", source, flags...).Want(t, 1, streamRefusal, "onlyWriter=true")
			}
			tb.weft("sync", source, "--take-over").Want(t, 1, streamRefusal)
			sameRows(t, "Java", tb.java("read", "stop"), []string{`{"id":1,"v":"stream"}`, `{"id":2,"v":"batch"}`})

			tb.weft("copy", source, "--upsert", onlyWriter).Want(t, 0)
			tb.weft("copy", source, "--upsert").Want(t, 0)
			tb.java(`stream [1,"again"], [20,"new"]`)
			tb.weft("copy", source, "--upsert").Want(t, 1, streamRefusal)
			tb.java(`finish [2,"end"]`)
			source.java(`write [1,"again"], [20,"new"], [2,"end"]`)
			tb.equals(source)
			tb.weft("copy", source, "--upsert").Want(t, 0)
		})
	}
}

func TestStreamingJobHoldsOnlyItsLastPartitions(t *testing.T) {
	const byDay = `"primary-key":"id,v","partition":"v","bucket":"1"`
	day := func(v string) *table { return pairs(t, byDay, numbered(2, 3, v)) }
	tb := pairs(t, byDay, `stream [1,"monday"]`, `stream [1,"tuesday"]`)
	tb.weft("copy", day("monday"), "--upsert").Want(t, 0)
	tb.java("expire") // only the snapshot of weft is left
	tb.weft("copy", day("tuesday"), "--upsert").Want(t, 1, streamRefusal)
	tb.java(`stream [1,"wednesday"]`)
	tb.weft("copy", day("tuesday"), "--upsert").Want(t, 0)
	tb.weft("copy", day("wednesday"), "--upsert").Want(t, 1, streamRefusal)
	tb.java("stop")
	tb.weft("copy", day("wednesday"), "--upsert", onlyWriter).Want(t, 0)
	tb.equals(pairs(t, byDay, numbered(1, 3, "monday"), numbered(1, 3, "tuesday"), numbered(1, 3, "wednesday")))
}

func TestStreamingJobThatBeginsDuringARunStopsItsCommit(t *testing.T) {
	tb := pairs(t, fixed)
	if err := tb.loadBeside("upsert", nil, []string{`stream [1,"stream"]`}); err == nil || !strings.Contains(err.Error(), streamRefusal) {
		t.Fatalf("an upsert beside a new streaming job: %v", err)
	}
	sameRows(t, "Java", tb.java("read", "stop"), []string{`{"id":1,"v":"stream"}`})
}

func TestHarmlessStreamingJobsDoNotStopWeft(t *testing.T) {
	source := pairs(t, fixed, numbered(1, 9, "weft"))
	compacted := pairs(t, fixed, numbered(1, 5, "old"), numbered(1, 5, "newer"), "stream-compaction")
	compacted.weft("copy", source, "--upsert").Want(t, 0)
	compacted.java("stream-compaction", "stop")
	compacted.equals(source)

	keyless := pairs(t, "", `stream [10,"stream"]`)
	keyless.weft("copy", source, "--append").Want(t, 0)
	keyless.java(`stream [11,"stream"]`, "stop")
	keyless.equals(pairs(t, fixed, numbered(1, 9, "weft"), numbered(10, 11, "stream")))
}
