package cli

import "testing"

// columnSync has synced the 2,000 rows of its source by their ids.
type columnSync struct {
	*nightShift
	command []string
}

func newColumnSync(t *testing.T) columnSync {
	n := newNightShift(t)
	s := columnSync{n, []string{"sync", n.source + "/t", n.target + "/t", "--by", "id"}}
	n.run(s.command...).want(t, 0)
	return s
}

func (s columnSync) editRecord(expression string) {
	s.t.Helper()
	s.exec(s.target, "UPDATE _weft_synced SET position = "+expression)
}

// passWeek deletes a row of the source, and lets the last comparison be long ago.
func (s columnSync) passWeek() {
	s.t.Helper()
	s.exec(s.source, "DELETE FROM t WHERE id = (SELECT min(id) FROM t)")
	s.editRecord("json_set(position, '$.position.compared', '2020-01-01T00:00:00Z')")
}

// forgetRelease gives the record the form of weft 0.9.0.
func (s columnSync) forgetRelease() { s.editRecord("json_remove(position, '$.archive')") }

func TestSyncByAColumnComparesEachWeek(t *testing.T) {
	s := newColumnSync(t)
	s.passWeek()
	s.run(append(s.command, "--compare-every", "never")...).want(t, 0, " 0 deleted")
	s.run(s.command...).want(t, 0, " 1 deleted", "older than 168h")
	s.exec(s.source, "DELETE FROM t WHERE id = 5")
	s.run(s.command...).want(t, 0, " 0 deleted", "only recent rows")
}

func TestOldSyncByAColumnAsksBeforeItsFirstDelete(t *testing.T) {
	for answer, rows := range map[string]int{"delete": 1997, "keep": 2000} {
		t.Run(answer, func(t *testing.T) {
			s := newColumnSync(t)
			s.forgetRelease()
			s.editRecord("json_set(position, '$.position.compared', '2020-01-01T00:00:00Z')")
			s.run(s.command...).want(t, 0, "older than 168h")
			s.passWeek()
			s.refused(2, s.command...)
			s.refused(2, s.command...)
			s.hasRows(s.target+"/t", 2000)
			s.accept(answer).want(t, 0)
			s.weft(append(s.command, "--run-id", s.lastRun())...).want(t, 0)

			s.passWeek()
			s.exec(s.target, "UPDATE t SET a = 'edited' WHERE id = 10")
			s.run(s.command...).want(t, 0, " 1 updated")
			s.exec(s.source, "DELETE FROM t WHERE id = 20; ALTER TABLE t ADD b text")
			s.run(s.command...).want(t, 0)
			s.hasRows(s.target+"/t", rows)
		})
	}
}

func TestOldSyncThatHasDecidedAboutDeletesIsNotAsked(t *testing.T) {
	for _, flag := range []string{"--compare-every=24h", "--deletes=apply"} {
		t.Run(flag, func(t *testing.T) {
			s := newColumnSync(t)
			s.forgetRelease()
			s.passWeek()
			s.run(append(s.command, flag)...).want(t, 0, " 1 deleted")
			s.passWeek()
			s.run(s.command...).want(t, 0, " 1 deleted")
		})
	}
}
