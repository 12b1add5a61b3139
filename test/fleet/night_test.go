//go:build long

package fleet

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestMain(m *testing.M) { dbrig.Main(m) }

var without = flag.String("without", "^$", "TestFleet leaves out the events whose names match, to find the cause of a failure")

func TestFleet(t *testing.T) {
	seed, isLeftOut := testenv.Seed(t), regexp.MustCompile(*without).MatchString
	for _, j := range jobs {
		t.Run(j.name, func(t *testing.T) {
			t.Parallel()
			p := newPlay(t, j, rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(j.name))))))
			p.begin("first load")
			p.shop.trade()
			p.night()
			for _, i := range p.random.Perm(len(events)) {
				if e := events[i]; (e.fits == nil || e.fits(p)) && !isLeftOut(e.name) {
					p.begin(e.name)
					e.happen(p)
					p.quietNight()
				}
			}
		})
	}
}

// play is the life of one job.
type play struct {
	job
	t      *testing.T
	random *rand.Rand
	home   string
	shop   *shop
	// target is nil if the job writes into folder.
	target *dbrig.Database
	folder string
	// viaSource and viaTarget are the databases at the addresses that weft gets.
	viaSource, viaTarget *dbrig.Database

	expected map[int64]order
	// undecided is the id of a row that the target may have or lack.
	undecided int64
	history   []string

	// onRequest is called before each request of weft to a server.
	onRequest atomic.Pointer[func()]
	// lastRequests counts those of the last command.
	lastRequests int64
}

func newPlay(t *testing.T, j job, random *rand.Rand) *play {
	oneOf := func(list string) string {
		names := strings.Fields(list)
		return names[random.IntN(len(names))]
	}
	source, target := oneOf(j.sources), oneOf(j.targets)
	p := &play{job: j, t: t, random: random, home: t.TempDir(), expected: map[int64]order{}, history: []string{source + " to " + target}}
	p.shop = newShop(dbrig.Systems[source](t), random)
	p.shop.neverUpdates, p.viaSource = j.neverUpdates, p.watch(p.shop.db)
	if j.hasAllTables {
		p.shop.db.Exec("CREATE TABLE customers (id int PRIMARY KEY, name varchar(40), city varchar(40))", "INSERT INTO customers VALUES (1, 'Ann Clear', 'Basel')")
	}
	if target == folder {
		p.folder = filepath.Join(t.TempDir(), "orders")
		return p
	}
	p.target = dbrig.Systems[target](t)
	p.viaTarget = p.watch(p.target)
	if j.hasOwnTable {
		p.target.Exec(ownTable(p.target))
	}
	return p
}

// watch returns a database at a new address, whose requests call onRequest. A file stays as it is.
func (p *play) watch(db *dbrig.Database) *dbrig.Database {
	if db.Plugin == "sqlite" {
		return db
	}
	via, link := dbrig.BehindProxy(db)
	link.BeforeRequest(func([]byte) { (*p.onRequest.Load())() })
	return via
}

// begin starts the day of an event.
func (p *play) begin(event string) {
	p.shop.beginDay()
	p.history = append(p.history, event)
}

func (p *play) fail(format, out string, args ...any) {
	p.t.Helper()
	p.t.Fatalf("%s: %s\nhistory: %s\nweft %q\n%s", p.history[len(p.history)-1], fmt.Sprintf(format, args...), strings.Join(p.history, ", "), p.arguments(), out)
}

const (
	// never is the request of a kill that does not happen.
	never = 0
	// killed is the exit code after a signal.
	killed = -1
)

// weft runs tonight's command, and kills it before a request.
func (p *play) weft(killAt int64) (code int, out string) {
	cmd, text := dbrig.Job{T: p.t, Home: p.home}.Command(p.arguments()...)
	cmd.Env = append(cmd.Env, "WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test")
	var requests atomic.Int64
	started, ended := make(chan struct{}), make(chan struct{})
	p.onRequest.Store(new(func() {
		if requests.Add(1) == killAt {
			<-started
			_ = cmd.Process.Kill() // it may have ended
			<-ended
		}
	}))
	if err := cmd.Start(); err != nil {
		p.t.Fatal(err)
	}
	close(started)
	_ = cmd.Wait() // the caller judges the exit code
	close(ended)
	p.lastRequests = requests.Load()
	return cmd.ProcessState.ExitCode(), text.String()
}

// night runs the job, which must succeed with the rows of the model.
func (p *play) night() { p.checkedRun() }

var warning = regexp.MustCompile(`(?m)^(WARN|warning)`)

// quietNight plays a day without an event, after which weft must not warn.
func (p *play) quietNight() {
	p.begin("quiet night")
	p.shop.trade()
	if out := p.checkedRun(); warning.MatchString(out) {
		p.fail("a warning", out)
	}
}

func (p *play) checkedRun() (out string) {
	code, out := p.weft(never)
	if code != errcode.ExitOK {
		p.fail("false stop with exit code %d", out, code)
	}
	p.rule.apply(p.expected, p.shop)
	columns := []string{"id", "customer", "amount"}
	if !p.hasOwnTable {
		columns = append(columns, p.shop.added...)
	}
	var want []string
	for _, row := range p.expected {
		want = append(want, row.line(columns))
	}
	decided := func(lines []string) []string {
		slices.Sort(lines)
		return slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, fmt.Sprint(p.undecided, "|")) })
	}
	if diff := cmp.Diff(decided(want), decided(p.targetRows(columns))); diff != "" {
		p.fail("wrong night (-model +target):\n%s", out, diff)
	}
	if p.masks && len(p.target.Rows("SELECT id FROM customers WHERE name NOT LIKE '%Clear%'")) != 1 {
		p.fail("the target lacks the masked customer", out)
	}
	return out
}

func (p *play) targetRows(columns []string) (lines []string) {
	if p.target != nil {
		return p.target.Rows("SELECT " + strings.Join(columns, ", ") + " FROM orders")
	}
	for _, file := range dbrig.Must(filepath.Glob(filepath.Join(p.folder, "[^._]*")))(p.t) {
		decoder := json.NewDecoder(bytes.NewReader(dbrig.Must(os.ReadFile(file))(p.t)))
		decoder.UseNumber()
		for decoder.More() {
			var fields map[string]any
			if err := decoder.Decode(&fields); err != nil {
				p.t.Fatalf("%s: %v", file, err)
			}
			row := order{}
			for column, value := range fields {
				if value != nil {
					row[column] = fmt.Sprint(value)
				}
			}
			lines = append(lines, row.line(columns))
		}
	}
	return lines
}
