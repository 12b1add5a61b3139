package rowdigest

import "testing"

func TestMarksKnowTheirRows(t *testing.T) {
	var old, others []int64
	changes := map[int64]int64{}
	for id := range int64(MaxMarks) {
		old, others = append(old, id), append(others, MaxMarks+id)
		changes[id] = id + 1
	}
	marks := throughJSON(t, List(byFirst.Of(batchOf(old, nil))).Marks())
	count := func(digests []Digest) (known int) {
		for _, d := range digests {
			if marks.Has(d) {
				known++
			}
		}
		return known
	}
	if known := count(byFirst.Of(batchOf(old, nil))); known != MaxMarks {
		t.Errorf("the marks know only %d of their rows", known)
	}
	if known := count(byFirst.Of(batchOf(others, nil))) + count(byFirst.Of(batchOf(old, changes))); known > 3 {
		t.Errorf("the marks know %d new or changed rows", known)
	}
}
