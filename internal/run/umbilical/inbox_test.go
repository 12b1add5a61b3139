package umbilical

import (
	"context"
	"errors"
	"sync"
	"testing"
)

// Each caller gets the answer to its own request, whatever the order.
func TestInboxAnswersEachCaller(t *testing.T) {
	inbox := NewInbox()
	var callers sync.WaitGroup
	for slot := range 20 {
		callers.Go(func() {
			a, err := inbox.Next(t.Context(), TaskRequest{Slot: slot})
			if err != nil || a.Limits.RowsPerSecond != int64(slot) {
				t.Errorf("slot %d was answered %+v, %v", slot, a, err)
			}
		})
	}
	var waiting []Request
	for range 20 {
		waiting = append(waiting, <-inbox.Requests())
	}
	for i := range waiting {
		r := waiting[len(waiting)-1-i]
		inbox.AnswerNext(r.ID, Assignment{Limits: Limits{RowsPerSecond: int64(r.TaskRequest.Slot)}})
		inbox.AnswerNext(r.ID, Assignment{}) // a second answer is dropped
	}
	callers.Wait()
}

func TestClosedInbox(t *testing.T) {
	inbox := NewInbox()
	var callers sync.WaitGroup
	callers.Go(func() { // its request is read, but never answered
		if _, err := inbox.Sealed(t.Context(), SealedUnit{}); !errors.Is(err, ErrClosed) {
			t.Errorf("a waiting call: %v, want ErrClosed", err)
		}
	})
	<-inbox.Requests()
	inbox.Close()
	inbox.Close()
	callers.Wait()
	if _, err := inbox.Done(t.Context(), AttemptEnd{}); !errors.Is(err, ErrClosed) {
		t.Errorf("a later call: %v, want ErrClosed", err)
	}
}

// A replaced master refuses the open offers of its tables when they end. The attempts must not hear that.
func TestAbandonedInboxGivesOnlyEarlierAnswers(t *testing.T) {
	for range 100 { // a caller may wake up before or after the late answer
		inbox := NewInbox()
		var callers sync.WaitGroup
		callers.Go(func() {
			if verdict, err := inbox.Sealed(t.Context(), SealedUnit{}); err != nil || verdict != Accepted {
				t.Errorf("an answer before the end: %v, %v; want Accepted", verdict, err)
			}
		})
		early := <-inbox.Requests()
		callers.Go(func() {
			if verdict, err := inbox.Sealed(t.Context(), SealedUnit{}); !errors.Is(err, ErrAbandoned) {
				t.Errorf("an answer after the end: %v, %v; want ErrAbandoned", verdict, err)
			}
		})
		late := <-inbox.Requests()

		inbox.AnswerSealed(early.ID, Accepted)
		inbox.Abandon()
		inbox.AnswerSealed(late.ID, Fenced)
		callers.Wait()
	}
}

func TestInboxCallEndsWithItsContext(t *testing.T) {
	inbox := NewInbox()
	cause := errors.New("enough")
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(cause)
	if _, err := inbox.Report(ctx, Progress{}); !errors.Is(err, cause) {
		t.Errorf("call with an ended context: %v, want its cause", err)
	}
	inbox.AnswerInstruction(1, Instruction{}) // nobody waits any more
}
