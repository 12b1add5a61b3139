package targets

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/check/scenario"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// play is the state of a cell. After the first breach of the rule its methods start no more runs.
type play struct {
	// usualCode is the exit code of a run that runAndKill fails to kill.
	usualCode int
	cell
	t      *testing.T
	site   *site
	random *rand.Rand
	source *source
	place  *place
	// home is the machine that runs the job, unless a history takes another one.
	home machine
	// job is unique, because a cluster remembers its run ids.
	job string
	// flags are those of all runs of the cell.
	flags []string

	// beforeRetry, if not nil, is called between a kill and its retry.
	beforeRetry func()
	// delivery is zero until declared has asked for it.
	delivery plugins.Delivery

	night int
	// want has the rows that the target must have after the newest night, and before those of the night before.
	want, before []row
	// ignored are the columns that the source has lost.
	ignored []string
	// mayRepeat says that a kill has hit a run which delivers its rows at least once.
	mayRepeat bool

	transcript strings.Builder
	problem    error
}

func newPlay(t *testing.T, c cell, s *site) *play {
	p := &play{cell: c, t: t, site: s, random: randomOf(t, s.seed), source: newSource(t, c), flags: slices.Clone(c.history.flags)}
	s.points.Disarm(t) // a cell that has failed may have left a fault
	p.takeNewTarget()
	return p
}

// takeNewTarget begins another job, with an empty target.
func (p *play) takeNewTarget() {
	schema := p.target.open(p.t, p.site)
	if loadsDays(p.mode) && p.target.days == inNames {
		schema = schema.withDays()
	}
	p.place = schema.placeOf(p.source.tables)
	p.home = p.site.newMachine(p.t, firstUser)
	p.job = newName()
	p.want = nil
	p.mayRepeat = false
}

func (p *play) fail(format string, args ...any) {
	if p.problem == nil {
		p.problem = fmt.Errorf(format, args...)
	}
}

// nextNight changes the source.
func (p *play) nextNight() {
	p.night++
	p.source.trade(p.night)
	p.expectSource()
}

// expectSource works out what the next run must leave.
func (p *play) expectSource() { p.expect(p.source.rows()) }

// expect works out what a run that reads some rows must leave.
func (p *play) expect(rows []row) {
	if loadsDays(p.mode) {
		p.expectDay(dayOf(p.night), rows)
		return
	}
	p.before = p.want
	isKept := func(old row) bool {
		return !slices.ContainsFunc(rows, func(r row) bool { return r["id"] == old["id"] && r[tableColumn] == old[tableColumn] })
	}
	switch {
	case p.mode == appending:
		p.want = slices.Concat(p.before, only(rows, func(r row) bool { return r["night"] == strconv.Itoa(p.night) }))
	case p.mode.Effect == scenario.Merges:
		p.want = slices.Concat(only(p.before, isKept), rows)
	default:
		p.want = rows
	}
}

func only(rows []row, isWanted func(row) bool) []row {
	return slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return !isWanted(r) })
}

// command is what a scheduler runs for a night.
func (p *play) command(night int, flags ...string) []string {
	return p.commandFrom(p.source.words()[0], night, slices.Concat(p.source.words()[1:], flags)...)
}

func (p *play) commandFrom(source string, night int, flags ...string) []string {
	words := slices.Concat([]string{p.mode.Command(), source, p.place.url}, p.mode.Flags(), p.place.flags, p.flags)
	if p.mode == appending {
		words = append(words, fmt.Sprint("--where=night = ", night))
	}
	if loadsDays(p.mode) {
		words = append(words, "--partition="+dayColumn+"="+dayOf(night))
	}
	if p.mode == cdc {
		words = p.source.WithSlot(words)
	}
	if p.mode == upsert || p.target.hasKey || p.mode.NeedsKey && !strings.HasPrefix(source, p.source.URL()) {
		words = append(words, "--key="+p.source.key)
	}
	return slices.Concat(words, []string{"--name=" + p.job, "--run-id=" + p.runID(night), "--logical-date=" + dateOf(night),
		fmt.Sprint("--slots=", max(p.history.slots, 1))}, flags)
}

func (p *play) runID(night int) string { return fmt.Sprint(p.job, "-", night) }

// start starts a command on a machine.
func (p *play) start(m machine, command []string) *rig.Running {
	fmt.Fprintf(&p.transcript, "$ weft %s\n", strings.Join(slices.Concat(command, m.flags), " "))
	return p.site.Start(p.t, p.call(m, slices.Concat(command, m.flags)))
}

func (p *play) call(m machine, args []string) rig.Call {
	env := slices.Concat([]string{"WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test"}, p.site.env, p.place.env, m.env)
	return rig.Call{Args: args, Env: env, Concurrent: true}
}

// wait returns the end of a run. Stderr has all that it has printed.
func (p *play) wait(weft *rig.Running) rig.Ran {
	got := weft.Wait(p.t)
	got.Stderr = got.Stdout + got.Stderr
	fmt.Fprintf(&p.transcript, "%sexit code %d\n", got.Stderr, got.Code)
	return got
}

func (p *play) run(m machine, command []string) rig.Ran {
	if p.problem != nil {
		return rig.Ran{}
	}
	return p.wait(p.start(m, command))
}

// load runs a command that must succeed, and checks the target.
func (p *play) load(m machine, command []string) {
	if got := p.run(m, command); got.Code != 0 {
		p.fail("the run has failed with exit code %d", got.Code)
	}
	p.check()
}

// accept answers the question that the run of a night has stored on a machine.
func (p *play) accept(m machine, night int, answer string) {
	m.flags = slices.DeleteFunc(slices.Clone(m.flags), func(flag string) bool { return flag == "--submit" })
	got := p.run(m, []string{"accept", p.runID(night), answer})
	if got.Code != 0 {
		p.fail("weft accept has failed with exit code %d", got.Code)
	}
}

// loadNextNight is a night in which nothing goes wrong.
func (p *play) loadNextNight() {
	p.nextNight()
	p.load(p.home, p.command(p.night))
}

// check is the rule for exit code 0.
func (p *play) check() {
	if p.problem != nil {
		return
	}
	if diff := cmp.Diff(p.expected(p.want), p.visible()); diff != "" {
		p.fail("after exit code 0 the target has wrong rows (-want +got):\n%.3000s", diff)
	}
}

// visible returns the rows of the target as sorted lines.
func (p *play) visible() []string {
	lines := p.lines(dbrig.Must(p.place.read())(p.t), p.target.nameOf)
	if p.mayRepeat {
		return slices.Compact(lines)
	}
	return lines
}

// expected returns rows of the source in the form of visible.
func (p *play) expected(rows []row) []string {
	for _, c := range p.source.columns {
		if c.hasInstants && p.target.lacksInstants {
			rows = withWallClocks(p.t, rows, c.name)
		}
		if c.hasLists && p.target.lacksNullLists {
			rows = withEmptyLists(rows, c.name)
		}
	}
	return p.lines(rows, func(name string) string { return name })
}

// lines spells the columns that the source has. nameOf gives their names in these rows.
func (p *play) lines(rows []row, nameOf func(string) string) []string {
	columns := map[string]column{"id": {}, "night": {}}
	for _, r := range p.want {
		for name := range r {
			columns[name] = column{}
		}
	}
	if loadsDays(p.mode) {
		columns[dayColumn] = column{spell: spellDate}
	}
	for _, c := range p.source.columns {
		columns[c.name] = c
	}
	lines := []string{}
	for _, r := range rows {
		var values []string
		for _, name := range sortedKeys(columns) {
			text := r[nameOf(name)]
			if text == "" || slices.Contains(p.ignored, name) {
				continue
			}
			if spell := columns[name].spell; spell != nil {
				text = spell(text)
			}
			values = append(values, name+"="+text)
		}
		lines = append(lines, strings.Join(values, " "))
	}
	slices.Sort(lines)
	return lines
}

// declared asks the present program how the target takes the rows of this night, also if the suite drives another one.
func (p *play) declared() plugins.Delivery {
	if p.delivery.Visible == "" && p.history.hasTwoTables { // the plan of many tables has no delivery
		p.delivery = newPlay(p.t, cell{target: p.target, mode: p.mode}, p.site).declared()
	} else if p.delivery.Visible == "" {
		p.delivery, _ = p.dryRun(p.presentProgram())
	}
	if p.delivery.Visible == "" {
		p.fail("the dry run declares no delivery")
	}
	return p.delivery
}

func (p *play) presentProgram() *rig.Rig {
	if *released == "" {
		return p.site.Rig
	}
	return rig.New(p.t, p.site.Hadoop, nil, &dbrig.Program)
}

// dryRun returns what a program declares for the command of this night.
func (p *play) dryRun(program *rig.Rig) (plugins.Delivery, plugins.Guarantee) {
	var plan struct {
		Delivery  plugins.Delivery
		Guarantee plugins.Guarantee
	}
	got := program.Run(p.t, p.call(p.home, slices.Concat(p.command(p.night, "--dry-run", "--output=json"), p.home.flags)))
	if err := json.Unmarshal([]byte(got.Stdout), &plan); err != nil || plan.Guarantee == "" {
		p.fail("the dry run has no plan: %v\n%s%s", err, got.Stdout, got.Stderr)
	}
	return plan.Delivery, plan.Guarantee
}
