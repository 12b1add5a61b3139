package hivetype

import (
	"testing"
	"time"
)

func TestStampIsTheOppositeOfTime(t *testing.T) {
	for _, isJulian := range []bool{false, true} {
		s := Stamper{Clock: Clock{Zone: WriterZone("Europe/Berlin"), IsJulian: isJulian}}
		skipped := map[int]int{}
		for _, year := range []int{1, 100, 300, 1000, 1500, 1582, 2024} {
			for at := time.Date(year, 1, 1, 0, 30, 0, 0, time.UTC); at.Year() == year; at = at.Add(time.Hour) {
				if stamp, ok := s.Stamp(at.UnixMicro()); !ok {
					skipped[year]++
				} else if got := s.Time(stamp); got != at.UnixMicro() {
					t.Fatalf("%s comes back as %s", at, time.UnixMicro(got).UTC())
				}
			}
		}
		if isJulian && skipped[1582] == 10*24 {
			delete(skipped, 1582)
		}
		if len(skipped) != 1 || skipped[2024] != 1 {
			t.Errorf("Julian %t: hours without a stamp, by year: %v", isJulian, skipped)
		}
	}
}
