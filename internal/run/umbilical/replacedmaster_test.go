package umbilical

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"
)

// An ApplicationMaster hangs and is replaced. After one call to the new one, all calls that
// still wait at the old one are repeated at the new one.
func TestClientLeavesHangingMaster(t *testing.T) {
	arrived, release := make(chan struct{}, 9), make(chan struct{})
	hanging := answering{next: func(TaskRequest) (Assignment, error) {
		arrived <- struct{}{}
		<-release
		return Assignment{Directive: Stop}, nil
	}}
	var address atomic.Value
	address.Store(serve(t, hanging))
	t.Cleanup(func() { close(release) }) // before the cleanup of the server, which waits for its calls
	c := NewClient(ClientOptions{Name: "container_1", Key: ContainerKey(appSecret, "container_1"),
		Address: func(context.Context) (string, error) { return address.Load().(string), nil }})
	defer c.Close()
	want := TaskRequest{Container: "container_1"}

	waiting := make(chan error, 1)
	go func() { _, err := c.Next(t.Context(), want); waiting <- err }()
	<-arrived
	address.Store(serve(t, answering{next: func(TaskRequest) (Assignment, error) { return Assignment{Directive: Wait}, nil }}))

	// A new connection goes to the new ApplicationMaster.
	if a, err := c.Next(t.Context(), want); err != nil || a.Directive != Wait {
		t.Fatalf("the successor says %+v, %v", a, err)
	}
	select {
	case err := <-waiting: // repeated at the new ApplicationMaster
		if err != nil {
			t.Errorf("the call that waited at the old master: %v", err)
		}
	case <-time.After(10 * time.Second):
		t.Error("a call still waits at the old master")
	}
}

// After a timeout the client does not use an idle connection to a hanging ApplicationMaster
// again.
func TestIdleConnectionToAHangingMaster(t *testing.T) {
	var hang atomic.Bool
	release := make(chan struct{})
	old := serve(t, answering{next: func(TaskRequest) (Assignment, error) {
		if hang.Load() {
			<-release
		}
		return Assignment{Directive: Wait}, nil
	}})
	t.Cleanup(func() { close(release) })
	var address atomic.Value
	address.Store(old)
	c := NewClient(ClientOptions{Name: "container_1", Key: ContainerKey(appSecret, "container_1"),
		Address: func(context.Context) (string, error) { return address.Load().(string), nil }})
	defer c.Close()
	want := TaskRequest{Container: "container_1"}
	if _, err := c.Next(t.Context(), want); err != nil {
		t.Fatal(err)
	}
	hang.Store(true)
	address.Store(serve(t, answering{next: func(TaskRequest) (Assignment, error) { return Assignment{Directive: Drain}, nil }}))
	short, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := c.Next(short, want); err == nil {
		t.Fatal("the hanging master answered")
	}
	if a, err := c.Next(t.Context(), want); err != nil || a.Directive != Drain {
		t.Errorf("after the deadline: %+v, %v; want the successor's answer", a, err)
	}
}

// An ApplicationMaster that was replaced does not end its containers.
func TestAbandonedInbox(t *testing.T) {
	inbox := NewInbox()
	inbox.Abandon()
	inbox.Close() // has no effect after Abandon
	c := caller(t, serve(t, inbox), "container_1", ContainerKey(appSecret, "container_1"))
	if _, err := c.Next(t.Context(), TaskRequest{Container: "container_1"}); err == nil || errors.Is(err, ErrClosed) {
		t.Errorf("over the wire: %v; want an error that is not ErrClosed", err)
	}
	if _, err := inbox.Next(t.Context(), TaskRequest{}); !errors.Is(err, ErrAbandoned) {
		t.Errorf("in the process: %v; want ErrAbandoned", err)
	}
}

// The connection breaks while the address cannot be looked up, because the NameNode that has
// am.json is down. The ApplicationMaster still runs.
func TestClientUsesLastKnownAddress(t *testing.T) {
	address := serve(t, answering{next: func(TaskRequest) (Assignment, error) { return Assignment{Directive: Wait}, nil }})
	for name, nobodyKnows := range map[string]func(context.Context) error{
		"silence": func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() },
		"refusal": func(context.Context) error { return errors.New("standby") },
	} {
		t.Run(name, func(t *testing.T) {
			var away atomic.Bool
			c := NewClient(ClientOptions{Name: "container_1", Key: ContainerKey(appSecret, "container_1"), Address: func(ctx context.Context) (string, error) {
				if away.Load() {
					return "", nobodyKnows(ctx)
				}
				return address, nil
			}})
			defer c.Close()
			want := TaskRequest{Container: "container_1"}
			if _, err := c.Next(t.Context(), want); err != nil {
				t.Fatal(err)
			}
			away.Store(true)
			c.http.CloseIdleConnections()
			short, cancel := context.WithTimeout(t.Context(), DefaultLease/6) // what a report has
			defer cancel()
			if a, err := c.Next(short, want); err != nil || a.Directive != Wait {
				t.Errorf("%+v, %v; want an answer of the master that is still there", a, err)
			}
		})
	}
}
