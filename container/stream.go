package container

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/weft-hadoop/weft/container/follow"
	"github.com/weft-hadoop/weft/container/speedlimit"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// streamReportEvery is also how long a stream takes to notice that it must end.
const streamReportEvery = 500 * time.Millisecond

var errStreamStopped = errors.New("the master has ended the stream")

// followLog runs one attempt of a stream and reports the outcome.
func (s *slot) followLog(ctx context.Context, a umbilical.Assignment) error {
	s.limiter.Set(speedlimit.Rate(a.Limits))
	sender := a.Stream.Sender
	f := follow.New(follow.Options{Task: a.Stream.Task, Run: s.o.Run, Spec: s.o.Spec, Registry: s.o.Registry, Plan: s.o.PlanStreamed,
		Limiter: s.limiter, Log: s.o.Log})
	following, stop := context.WithCancelCause(ctx)
	reported := make(chan struct{})
	go func() {
		defer close(reported)
		stop(s.reportStream(following, sender, f))
	}()
	err := runCatchingPanics(following, f)
	isStopped := errors.Is(context.Cause(following), errStreamStopped)
	stop(nil)
	<-reported

	ending := umbilical.AttemptEnd{Sender: sender, Outcome: umbilical.OutcomeDone, Stream: new(f.State())}
	if err != nil && isStopped {
		ending.Outcome = umbilical.OutcomeDrained
	} else if err != nil {
		ending.Outcome, ending.Class, ending.Reason, ending.Cause = umbilical.OutcomeFailed, plugins.ClassOf(err), plugins.ReasonOf(err), err.Error()
		ending.Stream.IsFenced = errors.Is(err, tablesync.ErrStreamFenced)
	}
	return s.reportEnd(ctx, ending)
}

// runCatchingPanics keeps a fault of the stream from ending the other attempts of the process.
func runCatchingPanics(ctx context.Context, f *follow.Follower) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf("panic: %v\n%s", cause, debug.Stack())}
		}
	}()
	return f.Run(ctx)
}

// reportStream returns why the stream must end.
func (s *slot) reportStream(ctx context.Context, sender umbilical.Sender, f *follow.Follower) error {
	ticker := time.NewTicker(streamReportEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return nil
		}
		state := f.State()
		for name, counts := range state.Tables { // the end has the plans
			counts.Plan = nil
			state.Tables[name] = counts
		}
		var answer umbilical.Instruction
		err := s.withRetries(ctx, func() (err error) {
			answer, err = s.o.Link.Report(ctx, umbilical.Progress{Sender: sender, Stream: &state})
			return err
		})
		if err != nil {
			return err
		}
		if answer.Directive != umbilical.GoOn {
			return errStreamStopped
		}
		s.limiter.Set(speedlimit.Rate(answer.Limits))
	}
}
