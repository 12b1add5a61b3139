package umbilical

import (
	"context"
	"errors"
	"fmt"
	"sync"
)

// ErrClosed says that the ApplicationMaster has ended and will not answer. The
// container stops.
var ErrClosed = errors.New("the ApplicationMaster has ended")

// ErrAbandoned says that another ApplicationMaster has replaced this one. The
// container looks for the new one.
var ErrAbandoned = errors.New("another ApplicationMaster has replaced this one")

// Request is a call that waits for its answer. Only the field of its message is set.
type Request struct {
	// ID identifies the request in the Answer methods. Later requests have larger ids.
	ID uint64
	// TaskRequest is the message of Next, Progress that of Report, SealedUnit that of
	// Sealed, and AttemptEnd that of Done.
	TaskRequest *TaskRequest
	Progress    *Progress
	SealedUnit  *SealedUnit
	AttemptEnd  *AttemptEnd
}

// Sender returns the attempt that has made the call. It is zero for Next.
func (r Request) Sender() Sender {
	switch {
	case r.Progress != nil:
		return r.Progress.Sender
	case r.SealedUnit != nil:
		return r.SealedUnit.Sender
	case r.AttemptEnd != nil:
		return r.AttemptEnd.Sender
	}
	return Sender{}
}

// answer is the answer to a request. Only the field that belongs to the call is set.
type answer struct {
	assignment  Assignment
	instruction Instruction
	verdict     Verdict
}

// Inbox holds the calls of all containers until the ApplicationMaster answers them.
// The main loop of the ApplicationMaster reads them from a channel. Containers in the
// same process call the Inbox directly, and a Server forwards the calls of the others.
type Inbox struct {
	requests chan Request
	closed   chan struct{}
	why      error // the error of all calls after closed is closed

	mu      sync.Mutex
	next    uint64
	waiting map[uint64]chan answer // by request id
	once    sync.Once
}

var _ Link = (*Inbox)(nil)

// NewInbox returns an empty Inbox.
func NewInbox() *Inbox {
	return &Inbox{requests: make(chan Request), closed: make(chan struct{}), waiting: map[uint64]chan answer{}}
}

// Requests delivers the calls to one reader. The channel is never closed.
func (b *Inbox) Requests() <-chan Request { return b.requests }

// Close makes all waiting and later calls fail with ErrClosed. It may be called
// twice.
func (b *Inbox) Close() { b.end(ErrClosed) }

// Abandon makes all waiting and later calls fail with ErrAbandoned. An
// ApplicationMaster that was replaced calls it instead of Close, so that the
// containers continue and look for its successor.
func (b *Inbox) Abandon() { b.end(ErrAbandoned) }

func (b *Inbox) end(why error) {
	b.once.Do(func() {
		b.why = why
		close(b.closed)
	})
}

// AnswerNext answers Next. Like the other answers, it is dropped if the caller no
// longer waits, and after Close or Abandon.
func (b *Inbox) AnswerNext(id uint64, a Assignment) { b.give(id, answer{assignment: a}) }

// AnswerInstruction answers Report and Done.
func (b *Inbox) AnswerInstruction(id uint64, i Instruction) { b.give(id, answer{instruction: i}) }

// AnswerSealed answers Sealed.
func (b *Inbox) AnswerSealed(id uint64, v Verdict) { b.give(id, answer{verdict: v}) }

func (b *Inbox) give(id uint64, a answer) {
	select {
	case <-b.closed:
		return // a late answer of a replaced ApplicationMaster would stop an attempt that its successor can adopt
	default:
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if to, ok := b.waiting[id]; ok {
		to <- a // does not block: the channel has room for one answer
		delete(b.waiting, id)
	}
}

// Next implements Link.
func (b *Inbox) Next(ctx context.Context, r TaskRequest) (Assignment, error) {
	a, err := b.call(ctx, "next", Request{TaskRequest: &r})
	return a.assignment, err
}

// Report implements Link.
func (b *Inbox) Report(ctx context.Context, p Progress) (Instruction, error) {
	a, err := b.call(ctx, "report", Request{Progress: &p})
	return a.instruction, err
}

// Sealed implements Link.
func (b *Inbox) Sealed(ctx context.Context, u SealedUnit) (Verdict, error) {
	a, err := b.call(ctx, "sealed", Request{SealedUnit: &u})
	return a.verdict, err
}

// Done implements Link.
func (b *Inbox) Done(ctx context.Context, e AttemptEnd) (Instruction, error) {
	a, err := b.call(ctx, "done", Request{AttemptEnd: &e})
	return a.instruction, err
}

func (b *Inbox) call(ctx context.Context, op string, r Request) (answer, error) {
	got := make(chan answer, 1)
	b.mu.Lock()
	b.next++
	r.ID = b.next
	b.waiting[r.ID] = got
	b.mu.Unlock()
	defer b.forget(r.ID)
	select {
	case b.requests <- r:
	case <-ctx.Done():
		return answer{}, fmt.Errorf("umbilical %s: %w", op, context.Cause(ctx))
	case <-b.closed:
		return answer{}, fmt.Errorf("umbilical %s: %w", op, b.why)
	}
	select {
	case a := <-got:
		return a, nil
	case <-ctx.Done():
		return answer{}, fmt.Errorf("umbilical %s: %w", op, context.Cause(ctx))
	case <-b.closed:
	}
	select {
	case a := <-got: // the answer arrived just before closed
		return a, nil
	default:
		return answer{}, fmt.Errorf("umbilical %s: %w", op, b.why)
	}
}

func (b *Inbox) forget(id uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.waiting, id)
}
