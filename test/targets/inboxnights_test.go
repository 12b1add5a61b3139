//go:build long

package targets

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/rig"
)

// TestNightsOfAnInbox plays a month of an inbox in each store, and compares the target with a model after each run.
func TestNightsOfAnInbox(t *testing.T) {
	playInboxes(t, onOneMachine, 30, []inboxJob{
		{"disk", inboxOnDisk, "sqlite"}, {"sftp", inboxOnSFTP, "postgresql"}, {"s3", inboxOnS3, "mariadb"}})
}

// TestNightsOfAnInboxOnYARN divides that month among three stores.
func TestNightsOfAnInboxOnYARN(t *testing.T) {
	playInboxes(t, onYARN, 10, []inboxJob{
		{"hdfs", inboxInHDFS, "mariadb"}, {"sftp", inboxOnSFTP, "postgresql"}, {"s3", inboxOnS3, "hdfs"}})
}

// TestAnswerOutlastsAStoppedCommit lets another machine complete a killed run between an answer and the run that needs it.
func TestAnswerOutlastsAStoppedCommit(t *testing.T) {
	cell{targetNamed("sqlite"), appending, history{lacksKey: true, play: func(outer *play) {
		p := newInboxPlay(outer, inboxOnDisk(t, outer.site))
		p.playNights(1)
		p.night++
		p.send(p.newFile())
		if _, isKilled := p.runAndKill([]string{"copy.create.commit.before"}, p.copyOfFiles(p.store.url, "--new-files")); !isKilled {
			p.fail("the run was not killed")
		}
		p.kills++
		p.home = p.site.newMachine(t, secondUser)
		p.night++
		p.change()
		p.runNight(true)
	}}}.play(t, onOneMachine(t))
}

type inboxJob struct {
	name   string
	open   func(*testing.T, *site) inboxStore
	target string
}

func playInboxes(t *testing.T, newSite func(*testing.T) *site, nights int, jobs []inboxJob) {
	for _, j := range jobs {
		t.Run(j.name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t)
			h := history{flags: smallUnits, lacksKey: true, play: func(p *play) { newInboxPlay(p, j.open(t, s)).playNights(nights) }}
			cell{targetNamed(j.target), appending, h}.play(t, s)
		})
	}
}

// inboxPlay is the sender of an inbox, its operator, and the model of its target. play.want has the rows of all complete
// files. play.before has those that the last run has left which was not killed.
type inboxPlay struct {
	*play
	store inboxStore
	// files are the complete ones. bad and growing are nil, or become complete in the next night.
	files        []*inboxFile
	bad, growing *inboxFile
	// versions has the rows of each content that the sender has written.
	versions [][]row
	// answer is what the operator says to the changed file of this night; "" if there is none.
	answer string
	// deck has the next events. It is shuffled, so that each event comes in each few nights.
	deck []func()
	// passed has the fault points of the last run that has loaded files.
	passed []string
	kills  int
}

type inboxFile struct {
	name string
	rows []row
	// isLoaded says that a run has certainly loaded the file. isChanged says that it has got other rows after that.
	isLoaded, isChanged bool
}

func newInboxPlay(p *play, store inboxStore) *inboxPlay {
	p.place.env = slices.Concat(p.place.env, store.env)
	p.flags = slices.Concat(p.flags, store.flags, []string{"--column=file=source_file()", "--name=" + p.job})
	return &inboxPlay{play: p, store: store}
}

func (p *inboxPlay) playNights(nights int) {
	for p.night < nights && p.problem == nil {
		p.night++
		p.changeInbox()
		stop := p.keepGrowing()
		p.runNight(p.night == nights)
		stop()
	}
	if p.kills < nights/4 {
		p.fail("only %d runs were killed in %d nights", p.kills, nights)
	}
}

func (p *inboxPlay) note(format string, args ...any) {
	p.t.Helper()
	p.t.Logf("night %d: %s", p.night, fmt.Sprintf(format, args...))
}

// changeInbox is the day of the sender. The first one brings two good files.
func (p *inboxPlay) changeInbox() {
	unready := []*inboxFile{p.bad, p.growing}
	p.bad, p.growing, p.answer = nil, nil, ""
	newFiles := 2
	if p.night > 1 {
		newFiles = p.random.IntN(3)
		for range 2 {
			if len(p.deck) == 0 {
				p.deck = []func(){p.sendBad, p.rename, p.touch, p.compress, p.sendTwin, p.beginFile, p.change}
				p.random.Shuffle(len(p.deck), func(i, j int) { p.deck[i], p.deck[j] = p.deck[j], p.deck[i] })
			}
			event := p.deck[0]
			p.deck = p.deck[1:]
			event()
		}
	}
	for _, f := range unready {
		if f != nil {
			p.send(f)
		}
	}
	for range newFiles {
		p.send(p.newFile())
	}
}

// newFile has rows that no other file has.
func (p *inboxPlay) newFile() *inboxFile {
	number := len(p.versions)
	f := &inboxFile{name: fmt.Sprintf("t-%s-%c.csv", dateOf(p.night), 'a'+number%26)}
	for i := range 4 + p.random.IntN(12) {
		f.rows = append(f.rows, row{"id": fmt.Sprint(100*number + i), "night": fmt.Sprint(p.night), "note": "Miller"})
	}
	p.versions = append(p.versions, f.rows)
	return f
}

func csvOf(rows []row) []byte {
	text := []byte("id,night,note\n")
	for _, r := range rows {
		text = fmt.Appendf(text, "%s,%s,%s\n", r["id"], r["night"], r["note"])
	}
	return text
}

func (p *inboxPlay) write(f *inboxFile) {
	content := csvOf(f.rows)
	if strings.HasSuffix(f.name, ".gz") {
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		_, err := w.Write(content)
		must(p.t, err)
		must(p.t, w.Close())
		content = packed.Bytes()
	}
	must(p.t, p.store.put(f.name, content))
}

func (p *inboxPlay) send(f *inboxFile) {
	p.note("%s is complete", f.name)
	p.write(f)
	p.files, p.want = append(p.files, f), append(p.want, f.rows...)
}

// withFile lets an event happen to one of the newest files that it fits. A killed run may have begun to load that file.
// weft cannot know a changed file under another name, so that file stays as it is until it is loaded.
func (p *inboxPlay) withFile(fits func(*inboxFile) bool, event func(*inboxFile)) {
	files := slices.DeleteFunc(slices.Clone(p.files), func(f *inboxFile) bool { return f.isChanged && !f.isLoaded || !fits(f) })
	if len(files) > 0 {
		event(files[len(files)-1-p.random.IntN(min(len(files), 4))])
	}
}

func anyFile(*inboxFile) bool { return true }

func (p *inboxPlay) rename() {
	p.withFile(anyFile, func(f *inboxFile) {
		p.note("%s is renamed", f.name)
		must(p.t, p.store.rename(f.name, "done-"+f.name))
		f.name, f.isLoaded = "done-"+f.name, false
	})
}

func (p *inboxPlay) touch() {
	p.withFile(anyFile, func(f *inboxFile) {
		p.note("%s is touched", f.name)
		p.write(f)
	})
}

func (p *inboxPlay) compress() {
	p.withFile(func(f *inboxFile) bool { return strings.HasSuffix(f.name, ".csv") }, func(f *inboxFile) {
		p.note("%s is compressed", f.name)
		must(p.t, p.store.remove(f.name))
		f.name, f.isLoaded = f.name+".gz", false
		p.write(f)
	})
}

// sendTwin sends the rows of an earlier day under the date of this one. Equal files of one date would be a question.
func (p *inboxPlay) sendTwin() {
	isNewTonight := func(f *inboxFile) bool {
		return !slices.ContainsFunc(p.files, func(other *inboxFile) bool {
			return strings.Contains(other.name, dateOf(p.night)) && bytes.Equal(csvOf(other.rows), csvOf(f.rows))
		})
	}
	p.withFile(isNewTonight, func(f *inboxFile) {
		p.note("%s gets a twin", f.name)
		p.send(&inboxFile{name: p.newFile().name, rows: f.rows})
	})
}

func (p *inboxPlay) sendBad() {
	if p.bad == nil {
		p.bad = p.newFile()
		p.note("%s is bad", p.bad.name)
		must(p.t, p.store.put(p.bad.name, append(csvOf(p.bad.rows), "1,2,too,many\n"...)))
	}
}

// beginFile writes some rows of a file. The last one lacks its end.
func (p *inboxPlay) beginFile() {
	if p.growing == nil {
		p.growing = p.newFile()
		p.note("%s grows", p.growing.name)
		must(p.t, p.store.put(p.growing.name, bytes.TrimSpace(csvOf(p.growing.rows[:3]))))
		must(p.t, p.store.extend(p.growing.name, []byte("s"))) // put may give the file an old time
	}
}

// keepGrowing extends the last row of the growing file until stop is called.
func (p *inboxPlay) keepGrowing() (stop func()) {
	if p.growing == nil {
		return func() {}
	}
	name, done, stopped := p.growing.name, make(chan bool), make(chan error, 1)
	go func() {
		ticker := time.NewTicker(200 * time.Millisecond)
		defer ticker.Stop()
		var err error
		for err == nil {
			select {
			case <-done:
				stopped <- nil
				return
			case <-ticker.C:
				err = p.store.extend(name, []byte("s"))
			}
		}
		stopped <- err
	}()
	return func() {
		close(done)
		must(p.t, <-stopped)
	}
}

// change gives a loaded file other rows, and chooses the answer of the operator. One answer is about one file.
func (p *inboxPlay) change() {
	if slices.ContainsFunc(p.files, func(f *inboxFile) bool { return f.isChanged && !f.isLoaded }) {
		return
	}
	p.withFile(func(f *inboxFile) bool { return f.isLoaded && !f.isChanged }, func(f *inboxFile) {
		answers := []string{"skip", "reload"}
		if p.target.group == databases {
			answers = append(answers, "replace", "replace")
		}
		p.answer = answers[p.random.IntN(len(answers))]
		p.note("%s changes, and the answer is %s", f.name, p.answer)
		if p.answer == "replace" {
			p.want = slices.Clone(p.want)
			for _, old := range f.rows { // the rows of a twin stay
				at := slices.IndexFunc(p.want, func(r row) bool { return r["id"] == old["id"] })
				p.want = slices.Delete(p.want, at, at+1)
			}
		}
		f.rows, f.isLoaded, f.isChanged = p.newFile().rows, false, true
		p.write(f)
		if p.answer != "skip" {
			p.want = append(p.want, f.rows...)
		}
	})
}

// runNight kills a run in about every other night. The scheduler repeats most of those, on the same machine or another one.
func (p *inboxPlay) runNight(isLast bool) {
	unnamed := p.copyOfFiles(p.store.url, "--new-files")
	command := append(slices.Clone(unnamed), "--run-id="+p.runID(p.night))
	p.usualCode = 0
	if p.bad != nil {
		p.usualCode = 3
	}
	if p.answer != "" {
		if got := p.run(p.home, command); got.Code != 1 || !strings.Contains(got.Stderr, "weft accept") {
			p.fail("the run has ended with exit code %d, or has not asked about the changed file", got.Code)
		}
		p.checkWholeFiles()
		p.accept(p.home, p.night, p.answer)
	}
	if p.problem != nil {
		return
	}
	if p.kills < p.night/2 {
		points := p.shufflePoints(p.passed) // the first one is in the commit
		at := points[p.random.IntN(2)]
		got, isKilled := p.runAndKill(p.passed[:at+1], command)
		if !isKilled {
			p.checkNight(got)
			return
		}
		p.kills++
		p.checkWholeFiles()
		isElsewhere, next := p.random.IntN(2) == 0, p.random.IntN(4)
		p.note("the run is killed at %s; another machine goes on: %t", p.passed[at], isElsewhere)
		if isElsewhere {
			p.home = p.site.newMachine(p.t, []string{firstUser, secondUser}[p.kills%2])
		}
		if next == 0 && !isLast {
			p.note("nobody repeats it")
			return
		} else if next == 1 {
			command = unnamed
		}
	}
	p.site.points.Trace(p.t)
	got := p.run(p.home, command)
	if passed := p.site.points.Passed(p.t, p.site.masterOf(p.mode)); slices.ContainsFunc(passed, isPointOfCommit) {
		p.passed = passed
	}
	p.checkNight(got)
}

// checkNight is the rule for a run that was not killed.
func (p *inboxPlay) checkNight(got rig.Ran) {
	switch {
	case got.Code != p.usualCode:
		p.fail("the run has ended with exit code %d instead of %d", got.Code, p.usualCode)
	case p.bad != nil && !strings.Contains(got.Stderr, fmt.Sprintf("%s, line %d", p.bad.name, len(p.bad.rows)+2)):
		p.fail("the run has not named the bad line")
	}
	p.check()
	p.before = slices.Clone(p.want)
	for _, f := range p.files {
		f.isLoaded = true
	}
}

// checkWholeFiles is the rule for a run that was killed or refused. Each content is there as often as before, or as often as it
// should be. Only a database shows all rows of a commit at one moment.
func (p *inboxPlay) checkWholeFiles() {
	if p.problem != nil {
		return
	}
	found, before, want := countLines(p.visible()), countLines(p.expected(p.before)), countLines(p.expected(p.want))
	for _, rows := range p.versions {
		lines := p.expected(rows)
		first := found[lines[0]]
		for _, line := range lines {
			count := found[line]
			if count < min(before[line], want[line]) || count > max(before[line], want[line]) {
				p.fail("the target has the row %q %d times; it had it %d times, and needs it %d times", line, count, before[line], want[line])
			} else if count != first && p.target.group == databases {
				p.fail("the target has a part of the file with the row %q", line)
			}
			delete(found, line)
		}
	}
	if len(found) > 0 {
		p.fail("the target has rows of no complete file: %v", found)
	}
}

func countLines(lines []string) map[string]int {
	counts := map[string]int{}
	for _, line := range lines {
		counts[line]++
	}
	return counts
}
