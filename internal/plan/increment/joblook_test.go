package increment

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestTablesShareTheLookForPositions(t *testing.T) {
	for _, isTable := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			s, look := newSite(t), new(JobLook)
			expect := func(want bool) {
				t.Helper()
				o := s.options(settings{isTable: true, Table: "other"})
				o.Root = o.Root.Of(o.Spec)
				if hasNone, err := look.findsNoPositions(t.Context(), o); hasNone != want || err != nil {
					t.Errorf("no positions: %t, %v; want %t", hasNone, err, want)
				}
			}
			expect(true)
			s.want(settings{isTable: isTable}, "10", "-10")
			expect(true)
			<-time.After(maxLookAge)
			expect(false)
		})
	}
}
