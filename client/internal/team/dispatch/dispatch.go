// Package dispatch carries out what package scheduler decides: it stores the state, starts and watches runs, and sends the
// notices that a run cannot send by itself.
package dispatch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/client/internal/team/versions"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/hold"
	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/plugins"
)

// Options configure a Dispatcher. Open sets Config.Boot.
type Options struct {
	Client   *operation.Env
	Folder   team.Folder
	Versions *versions.Store
	Config   scheduler.Config
	// Registry has the plugins of Client.
	Registry *plugins.Registry
}

// Dispatcher runs the schedules of one team. It is safe for concurrent use.
type Dispatcher struct {
	o    Options
	lock io.Closer
	wake chan struct{}

	// reading is held while schedules and job files are read. described has the files as they were then.
	reading   sync.Mutex
	described map[string]description
	inFiles   fileSchedules

	mu      sync.Mutex
	machine *scheduler.Machine
	problem error // of the last step

	health health
}

const (
	runsFolder = team.RunsFolder
	stepPause  = time.Second
	// concurrentLooks limits the requests to a cluster and to the receivers of notices.
	concurrentLooks = 8
)

// Open locks the folder, and loads its state. It returns fsys.ErrLocked if another server has the folder.
func Open(o Options) (*Dispatcher, error) {
	lock, _, err := fsys.Lock(context.Background(), local.FS{}, o.Folder.Path())
	if err != nil {
		return nil, err
	}
	jobs, err := loadJobs(o.Folder)
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	o.Config.Boot = hold.ThisProcess().Machine
	return &Dispatcher{o: o, lock: lock, wake: make(chan struct{}, 1), described: map[string]description{}, machine: scheduler.New(o.Config, jobs)}, nil
}

func loadJobs(folder team.Folder) (jobs []*scheduler.Job, _ error) {
	entries, err := os.ReadDir(folder.Path(runsFolder))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), ".") { // a kill has left this temporary file
			continue
		}
		j, err := team.Read[scheduler.Job](folder.Path(runsFolder, e.Name()))
		if err == nil && j.Schedule != nil {
			err = j.Schedule.Parse()
		}
		if err != nil {
			return nil, err
		}
		jobs = append(jobs, &j)
	}
	return jobs, nil
}

// Close unlocks the folder. Runs continue.
func (d *Dispatcher) Close() error { return d.lock.Close() }

// Run starts and watches runs until ctx ends. report gets each new Problem.
func (d *Dispatcher) Run(ctx context.Context, report func(error)) {
	var working sync.WaitGroup
	defer working.Wait()
	looks := make(chan struct{}, concurrentLooks)
	ticker := time.NewTicker(stepPause)
	defer ticker.Stop()
	for ctx.Err() == nil {
		d.health.steps.Add(1)
		before := d.Problem()
		for _, a := range d.step() {
			working.Go(func() {
				if a.Verb != scheduler.Start {
					looks <- struct{}{}
					defer func() { <-looks }()
				}
				d.answer(ctx, a, d.carryOut(ctx, a))
			})
		}
		if err := d.Problem(); err != nil && err.Error() != fmt.Sprint(before) {
			report(err)
		}
		select {
		case <-ctx.Done():
		case <-d.wake:
		case <-ticker.C:
		}
	}
}

func (d *Dispatcher) step() []scheduler.Action {
	err := errors.Join(d.readSchedules(false), d.walkError())
	d.mu.Lock()
	defer d.mu.Unlock()
	d.machine.Advance(now())
	d.problem = errors.Join(err, d.store(), d.machine.Faults())
	return d.machine.Actions(now())
}

// now has no monotonic reading, so that it compares with stored times in the same way before and after a restart.
// A test replaces it to go through a week.
var now = func() time.Time { return time.Now().Round(0) }

// answer drops an outcome that the end of the server may have caused. The next server repeats that action.
func (d *Dispatcher) answer(ctx context.Context, a scheduler.Action, o scheduler.Outcome) {
	if ctx.Err() != nil {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.machine.Report(now(), a, o)
	if o.State != "" && o.State != a.Run.State {
		d.wakeUp()
	}
}

func (d *Dispatcher) wakeUp() {
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

// store needs d.mu.
func (d *Dispatcher) store() error {
	return d.machine.Store(func(j *scheduler.Job) error {
		return team.Write(d.o.Folder.Path(runsFolder, team.NameFor(j.File)+".json"), j)
	})
}

// ReadSchedules tells the machine what has changed in the schedules and in their job files.
func (d *Dispatcher) ReadSchedules() error { return d.readSchedules(true) }

// readSchedules searches the job folder only now and then, unless mustWalk is set. Run calls it each second.
func (d *Dispatcher) readSchedules(mustWalk bool) error {
	d.reading.Lock()
	defer d.reading.Unlock()
	if err := d.completeRename(); err != nil {
		return err
	}
	schedules, err := d.o.Folder.Schedules()
	if err != nil {
		return err
	}
	schedules, faults, err := d.takeFromFiles(schedules, mustWalk)
	facts := map[string]scheduler.Facts{}
	for file, s := range schedules {
		if found, isNew := d.describe(file, s); isNew {
			facts[file] = found
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for file, found := range facts {
		d.machine.SetFacts(file, found)
	}
	files := slices.AppendSeq(d.machine.Files(), maps.Keys(schedules))
	files = slices.AppendSeq(files, maps.Keys(faults))
	slices.Sort(files)
	for _, file := range slices.Compact(files) {
		err = errors.Join(err, d.machine.SetSchedule(now(), file, schedules[file]))
		d.machine.SetFault(file, faults[file])
		d.machine.SetBroken(file, schedules[file] != nil && d.described[file].isBroken)
	}
	return err
}

// Change gives a command to the machine, and stores its effect.
func (d *Dispatcher) Change(command func(m *scheduler.Machine, now time.Time) error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	defer d.wakeUp()
	if err := command(d.machine, now()); err != nil {
		return err
	}
	return d.store()
}

// Reserve is scheduler.Machine.Reserve.
func (d *Dispatcher) Reserve(file, id string, connections []string) (release func(), _ error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	free, err := d.machine.Reserve(file, id, connections)
	if err != nil {
		return nil, err
	}
	return func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		free()
	}, nil
}

// Claim is scheduler.Machine.Claim.
func (d *Dispatcher) Claim(file string) (release func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	free := d.machine.Claim(file)
	if free == nil {
		return nil
	}
	return func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		free()
	}
}

// Job returns a copy of the state of a job file.
func (d *Dispatcher) Job(file string) *scheduler.Job {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.machine.Job(file)
}

// Jobs returns a copy of the state of all known job files, in their order.
func (d *Dispatcher) Jobs() (jobs []*scheduler.Job) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, file := range d.machine.Files() {
		jobs = append(jobs, d.machine.Job(file))
	}
	return jobs
}

// Children is scheduler.Machine.Children.
func (d *Dispatcher) Children(file string) []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.machine.Children(file)
}

// Problem says why some schedules cannot run at the moment, such as a full disk; nil if all can.
func (d *Dispatcher) Problem() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.problem
}
