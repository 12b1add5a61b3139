package resourcemanager_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/resourcemanager"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/amrm"
	"github.com/weft-hadoop/weft/yarnrpc/nm"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/token"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
	"github.com/weft-hadoop/weft/yarnrpc/yarntest"
)

// attempt returns the driver of the application's newest app attempt, registered, and the nodes it was given tokens for.
func attempt(t *testing.T, manager *yarntest.RM, app *yarntest.App, nodes *nm.Client) (*resourcemanager.Driver, *[]yarnid.Node) {
	t.Helper()
	client, err := amrm.New(yarnrpc.Options{Addresses: manager.SchedulerAddrs(), BackoffBase: time.Millisecond,
		BackoffMax: 5 * time.Millisecond, RetryFor: 10 * time.Second}, app.Credentials())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	var tokens []yarnid.Node
	driver := resourcemanager.New(client, resourcemanager.Options{Resource: record.Resource{MemoryMB: 1024, VCores: 1}, Priority: 1,
		OnToken: func(node yarnid.Node, token token.Token) {
			tokens = append(tokens, node)
			nodes.SetToken(node, token)
		}})
	if err := driver.Register(t.Context(), am.Registration{}); err != nil {
		t.Fatal(err)
	}
	return driver, &tokens
}

func beat(t *testing.T, driver *resourcemanager.Driver, w am.HeartbeatRequest) am.HeartbeatResponse {
	t.Helper()
	news, err := driver.Heartbeat(t.Context(), w)
	if err != nil {
		t.Fatal(err)
	}
	return news
}

// The next app attempt hears with its first heartbeat which containers live on, has tokens for their nodes, and can give
// them back.
func TestKeptContainersComeWithTheFirstHeartbeat(t *testing.T) {
	manager := yarntest.NewRM(t)
	node := manager.AddNode(4096, 8)
	app := manager.StartApplication(true)
	nodes := nm.New(yarnrpc.Options{BackoffBase: time.Millisecond, RetryFor: 10 * time.Second})
	defer nodes.Close()
	first, _ := attempt(t, manager, app, nodes)
	granted := beat(t, first, am.HeartbeatRequest{Containers: 2}).Granted
	for _, g := range granted {
		if err := nodes.Start(t.Context(), g.Opaque.(record.Container), record.LaunchContext{Command: "exec sleep 9"}); err != nil {
			t.Fatal(err)
		}
	}
	app.NewAttempt()
	second, tokens := attempt(t, manager, app, nodes)
	kept := beat(t, second, am.HeartbeatRequest{}).Kept
	if len(kept) != 2 || kept[0].Node != node.ID().Host || !slices.Contains(*tokens, node.ID()) {
		t.Fatalf("kept %+v, tokens for %v", kept, *tokens)
	}
	if again := beat(t, second, am.HeartbeatRequest{Release: []string{kept[0].ID}}); len(again.Kept) != 0 {
		t.Errorf("told twice: %+v", again.Kept)
	}
	manager.Await("one container left", func() bool { return len(app.Containers()) == 1 })
}

func TestPreemptionIsNews(t *testing.T) {
	manager := yarntest.NewRM(t)
	manager.AddNode(4096, 8)
	app := manager.StartApplication(false)
	driver, _ := attempt(t, manager, app, nm.New(yarnrpc.Options{}))
	granted := beat(t, driver, am.HeartbeatRequest{Containers: 2}).Granted
	ids := make([]yarnid.Container, len(granted))
	for i, g := range granted {
		ids[i] = g.Opaque.(record.Container).ID
	}
	app.Preempt(ids[:1], ids[1:])
	news := beat(t, driver, am.HeartbeatRequest{})
	if !slices.Equal(news.Strict, []string{granted[0].ID}) || !slices.Equal(news.Negotiable, []string{granted[1].ID}) {
		t.Errorf("strict %v, negotiable %v", news.Strict, news.Negotiable)
	}
}

// The ResourceManager restarts, notes the new registration and dies before it answers, in mid-run and at the end.
func TestLostAnswerToARepeatedRegistration(t *testing.T) {
	manager := yarntest.NewRM(t)
	manager.AddNode(2048, 8)
	app := manager.StartApplication(false)
	driver, _ := attempt(t, manager, app, nm.New(yarnrpc.Options{}))
	beat(t, driver, am.HeartbeatRequest{})
	manager.Restart()
	manager.Scheduler.Inject("registerApplicationMaster", yarntest.Fault{Lose: true})
	if _, err := driver.Heartbeat(t.Context(), am.HeartbeatRequest{Containers: 1}); err == nil || errors.Is(err, am.ErrNotCurrent) {
		t.Fatalf("heartbeat: %v", err)
	}
	if news := beat(t, driver, am.HeartbeatRequest{Containers: 1}); len(news.Granted) != 1 {
		t.Errorf("news %+v, want a container", news)
	}
	manager.Restart()
	manager.Scheduler.Inject("registerApplicationMaster", yarntest.Fault{Lose: true}, yarntest.Fault{Drop: true})
	if err := driver.Finish(t.Context(), am.Final{State: job.StateSucceeded}); err != nil {
		t.Fatal(err)
	}
	if state, final, _ := app.State(); state != rm.StateFinished || final != record.FinalSucceeded {
		t.Errorf("ended %v, %v", state, final)
	}
}

// Heartbeats and their answers are lost at random while the master changes its mind.
// What the ResourceManager believes in the end is what the master wishes, and each grant
// has arrived once.
func TestLostHeartbeatsLoseNoWish(t *testing.T) {
	seed := testenv.Seed(t)
	random := rand.New(rand.NewPCG(seed, 0))
	manager := yarntest.NewRM(t)
	for range 9 {
		manager.AddNode(2048, 8)
	}
	app := manager.StartApplication(false)
	client, err := amrm.New(yarnrpc.Options{Addresses: manager.SchedulerAddrs(), RetryFor: -1}, app.Credentials()) // one try for each call
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	driver := resourcemanager.New(client, resourcemanager.Options{Resource: record.Resource{MemoryMB: 1024, VCores: 1}, Priority: 1})
	if err := driver.Register(t.Context(), am.Registration{}); err != nil {
		t.Fatal(err)
	}

	var held, avoided []string // containers, hosts
	wish, lost := am.HeartbeatRequest{}, 0
	for beat := range 400 {
		wish.Containers = random.IntN(4)
		if len(held) > 0 && random.IntN(2) == 0 {
			wish.Release, held = append(wish.Release, held[0]), held[1:]
		}
		if node := manager.Nodes()[random.IntN(9)].ID().Host; len(avoided) < 2 && random.IntN(40) == 0 && !slices.Contains(avoided, node) {
			wish.Exclude, avoided = append(wish.Exclude, node), append(avoided, node)
		}
		if last := beat > 390; !last {
			switch random.IntN(4) {
			case 0:
				manager.Scheduler.Inject("allocate", yarntest.Fault{Lose: true})
			case 1:
				manager.Scheduler.Inject("allocate", yarntest.Fault{Drop: true})
			}
		} else {
			wish.Containers = 0
		}
		news, err := driver.Heartbeat(t.Context(), wish)
		if err != nil {
			lost++
			continue // said again, as the master does
		}
		wish.Release, wish.Exclude = nil, nil
		for _, g := range news.Granted {
			if slices.Contains(held, g.ID) {
				t.Fatalf("heartbeat %d: %s was granted twice", beat, g.ID)
			}
			held = append(held, g.ID)
		}
		if want := int32(max(wish.Containers-len(news.Granted), 0)); app.Wanted() != want {
			t.Fatalf("heartbeat %d: the ResourceManager wants to give %d containers, want %d", beat, app.Wanted(), want)
		}
	}
	var there []string
	for _, id := range app.Held() {
		there = append(there, id.String())
	}
	slices.Sort(there)
	slices.Sort(held)
	slices.Sort(avoided)
	if !slices.Equal(there, held) || !slices.Equal(app.Blacklist(), avoided) {
		t.Errorf("the ResourceManager knows containers %v and avoids %v, the master %v and %v", there, app.Blacklist(), held, avoided)
	}
	if lost < 50 {
		t.Errorf("only %d heartbeats failed", lost)
	}
}

// Against a ResourceManager on a real socket: what it believes to be asked for
// stays what the master wishes, over grants, a restart and a cancellation.
func TestTrap10_CountsAreAbsoluteAndAllIsSentAgainAfterAResync(t *testing.T) {
	manager := yarntest.NewRM(t)
	manager.AddNode(2048, 8)
	manager.AddNode(2048, 8)
	app := manager.StartApplication(false)
	client, err := amrm.New(yarnrpc.Options{Addresses: manager.SchedulerAddrs(), BackoffBase: time.Millisecond,
		BackoffMax: 5 * time.Millisecond, RetryFor: 10 * time.Second}, app.Credentials())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	driver := resourcemanager.New(client, resourcemanager.Options{Resource: record.Resource{MemoryMB: 1024, VCores: 1}, Priority: 1})
	if err := driver.Register(t.Context(), am.Registration{}); err != nil {
		t.Fatal(err)
	}
	beat := func(missing int) am.HeartbeatResponse {
		t.Helper()
		news, err := driver.Heartbeat(t.Context(), am.HeartbeatRequest{Containers: missing})
		if err != nil {
			t.Fatal(err)
		}
		return news
	}
	if news := beat(6); len(news.Granted) != 4 || app.Wanted() != 2 { // four fit
		t.Fatalf("%d granted, %d wanted there; want 4 and 2", len(news.Granted), app.Wanted())
	}
	beat(2)
	manager.Restart()
	beat(2)
	if app.Wanted() != 2 {
		t.Errorf("%d wanted after the restart; want 2, not 6 and not 0", app.Wanted())
	}
	beat(0)
	if app.Wanted() != 0 {
		t.Errorf("%d wanted after cancelling", app.Wanted())
	}
}
