package rig

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

// App is an application as YARN's REST interface reports it.
type App struct {
	ID          string `json:"id"`
	User        string `json:"user"`
	Name        string `json:"name"`
	Queue       string `json:"queue"`
	State       string `json:"state"`
	FinalStatus string `json:"finalStatus"`
	Tags        string `json:"applicationTags"`
	Priority    any    `json:"priority"`
	Type        string `json:"applicationType"`
	Diagnostics string `json:"diagnostics"`
	// Requests are the pending container requests.
	Requests []struct {
		Size struct {
			MiB int `json:"memory"`
		} `json:"capability"`
	} `json:"resourceRequests"`
}

// RunID returns a new run id that begins with name. A cluster remembers its runs, so tests that share one need different ids.
func RunID(name string) string { return fmt.Sprintf("%s-%08x", name, rand.Uint32()) }

// Apps returns the applications of a run.
func (r *Rig) Apps(ctx context.Context, run string) ([]App, error) {
	var answer struct {
		Apps struct {
			App []App `json:"app"`
		} `json:"apps"`
	}
	_, err := getJSON(ctx, r.Hadoop.ActiveRMWeb()+"/ws/v1/cluster/apps?applicationTags="+url.QueryEscape("run:"+run), &answer)
	return answer.Apps.App, err
}

// App returns an application.
func (r *Rig) App(t testing.TB, id string) App {
	t.Helper()
	var answer struct {
		App App `json:"app"`
	}
	there, err := getJSON(t.Context(), r.Hadoop.ActiveRMWeb()+"/ws/v1/cluster/apps/"+id, &answer)
	if err != nil || !there {
		t.Fatalf("application %s: there %t, %v", id, there, err)
	}
	return answer.App
}

// Containers returns the living container processes of an application, including YARN's launch scripts and their commands.
func (r *Rig) Containers(app string) (living, masters []cluster.Container, err error) {
	all, err := r.Hadoop.Containers()
	if err != nil {
		return nil, nil, err
	}
	for _, c := range all {
		switch {
		case !strings.Contains(c.ID, strings.TrimPrefix(app, "application_")):
		case c.AM():
			masters = append(masters, c)
		default:
			living = append(living, c)
		}
	}
	return living, masters, nil
}

// Programs is Containers with only the processes of weft: one for each container that has started.
func (r *Rig) Programs(app string) (living, masters []cluster.Container, err error) {
	isOther := func(c cluster.Container) bool { return !strings.HasSuffix(c.Args[0], "weft") }
	living, masters, err = r.Containers(app)
	return slices.DeleteFunc(living, isOther), slices.DeleteFunc(masters, isOther), err
}

// IDs returns the distinct container ids of the processes.
func IDs(list []cluster.Container) []string {
	var ids []string
	for _, c := range list {
		ids = append(ids, c.ID)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

var errNoApplication = errors.New("YARN knows no application of the run")

// Application waits until YARN knows the run's application and returns its id.
func (w *Running) Application(t testing.TB, r *Rig, run string) string {
	t.Helper()
	var id string
	w.UntilDaemonSays(t, "application of run "+run, func(ctx context.Context) error {
		apps, err := r.Apps(ctx, run)
		if err == nil && len(apps) == 0 {
			err = errNoApplication
		}
		if err == nil {
			id = apps[0].ID
		}
		return err
	})
	return id
}

// Containers waits until weft runs in at least n containers of the application. It ignores the ApplicationMaster and
// the ids in without.
func (w *Running) Containers(t testing.TB, r *Rig, app string, n int, without ...string) []cluster.Container {
	t.Helper()
	var found []cluster.Container
	w.Until(t, Timeout, fmt.Sprintf("%d containers of %s", n, app), func(context.Context) error {
		living, _, err := r.Programs(app)
		found = slices.DeleteFunc(living, func(c cluster.Container) bool { return slices.Contains(without, c.ID) })
		if have := len(IDs(found)); err == nil && have < n {
			return fmt.Errorf("%d live", have)
		}
		return err
	})
	return found
}

// containerExitLimit is less than the minute after which an orphaned container exits by itself. So a test fails if weft does not
// stop its containers.
const containerExitLimit = 50 * time.Second

// AwaitNoContainers waits until all container processes of the application have ended.
func (r *Rig) AwaitNoContainers(t testing.TB, app string) {
	t.Helper()
	err := cluster.Await(t.Context(), containerExitLimit, "end of the containers of "+app, func(context.Context) error {
		living, masters, err := r.Containers(app)
		if err == nil && len(living)+len(masters) > 0 {
			return fmt.Errorf("still live: %v", append(living, masters...))
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}
