package binlog

import (
	"testing"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// gapCounter is a sink that takes only gaps.
type gapCounter struct {
	cdc.Sink
	gaps int
}

func (c *gapCounter) Gap(int, string) { c.gaps++ }

func TestUnknownEventIsAGapUnlessItIsIgnorable(t *testing.T) {
	const typeOfAurora = 100
	for flags, want := range map[byte]int{0: 1, 0x80: 0} {
		sink, e := new(gapCounter), make(event, eventHeaderBytes)
		e[4], e[17] = typeOfAurora, flags
		w := &rangeReader{sink: sink, places: map[*loggedTable][]int{{}: {0}}, hasGap: map[*loggedTable]bool{}}
		if err := w.handle(t.Context(), e); err != nil || sink.gaps != want {
			t.Errorf("flags %#x: %d gaps, want %d; %v", flags, sink.gaps, want, err)
		}
	}
}
