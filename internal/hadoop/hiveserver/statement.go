package hiveserver

import (
	"context"
	"errors"
	"fmt"
	"time"

	tcli "github.com/beltran/gohive/v2/hiveserver"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// polling sets the pauses between questions about a statement. The server also holds each question for up to 5 s.
var polling = retry.Backoff{First: 10 * time.Millisecond, Most: time.Second}

// Exec runs a statement and waits for its end. If ctx ends first, it cancels the statement. modified is the number
// of changed rows as the server reports it. It is 0 or -1 if the server does not count them, as before Hive 4.
func (s *Session) Exec(ctx context.Context, statement string) (modified int64, err error) {
	err = s.run(ctx, statement, func(_ *tcli.TOperationHandle, end *tcli.TGetOperationStatusResp) error {
		if modified = -1; end.NumModifiedRows != nil {
			modified = *end.NumModifiedRows
		}
		return nil
	})
	return modified, err
}

// Query is like Exec, and returns all rows of the result.
func (s *Session) Query(ctx context.Context, statement string) (*Result, error) {
	result := &Result{}
	err := s.run(ctx, statement, func(operation *tcli.TOperationHandle, end *tcli.TGetOperationStatusResp) error {
		if !operation.HasResultSet && !end.GetHasResultSet() {
			return nil
		}
		return s.fetch(ctx, operation, result)
	})
	if err != nil {
		return nil, err
	}
	return result, nil
}

// run starts a statement, and calls finished after it has succeeded.
func (s *Session) run(ctx context.Context, statement string, finished func(*tcli.TOperationHandle, *tcli.TGetOperationStatusResp) error) error {
	started, err := checked(s.client.ExecuteStatement(ctx, &tcli.TExecuteStatementReq{SessionHandle: s.handle, Statement: statement, RunAsync: true}))
	if err != nil {
		return s.failed(err)
	}
	operation := started.OperationHandle
	if operation == nil {
		return s.failed(errors.New("the answer has no operation"))
	}
	end, err := s.await(ctx, operation)
	if err == nil {
		err = finished(operation, end)
	}
	cleanup, cancel := within(context.WithoutCancel(ctx), cleanupTimeout)
	defer cancel()
	if end == nil {
		_, _ = s.client.CancelOperation(cleanup, &tcli.TCancelOperationReq{OperationHandle: operation}) // Close ends what is left
	}
	_, _ = s.client.CloseOperation(cleanup, &tcli.TCloseOperationReq{OperationHandle: operation}) // the outcome is settled
	return s.failed(err)
}

// await returns the last state of an operation; nil if it may still run.
func (s *Session) await(ctx context.Context, operation *tcli.TOperationHandle) (*tcli.TGetOperationStatusResp, error) {
	causeTries := 5 // Hive sets the state of a failed statement a moment before its cause
	for try := 1; ; try++ {
		now, err := checked(s.askState(ctx, operation))
		if failure := new(Error); errors.As(err, &failure) { // of the question, not of the statement
			err = fmt.Errorf("ask for the state of the statement: %s", failure)
		}
		if err != nil {
			return nil, err
		}
		switch state := now.GetOperationState(); state {
		case tcli.TOperationState_FINISHED_STATE:
			return now, nil
		case tcli.TOperationState_ERROR_STATE:
			if causeTries--; now.GetErrorMessage() != "" || causeTries == 0 {
				return now, reported(now.GetErrorMessage(), now.GetSqlState(), now.GetErrorCode())
			}
		case tcli.TOperationState_TIMEDOUT_STATE:
			return now, cancelled(plugins.ReasonTimeout, "the server cancelled the statement after hive.query.timeout.seconds")
		case tcli.TOperationState_CANCELED_STATE, tcli.TOperationState_CLOSED_STATE:
			return now, cancelled(plugins.ReasonUnknown, "the statement was cancelled on the server")
		case tcli.TOperationState_INITIALIZED_STATE, tcli.TOperationState_PENDING_STATE, tcli.TOperationState_RUNNING_STATE:
		default:
			return nil, fmt.Errorf("the server does not know the state of the statement (%d)", state)
		}
		if err := retry.Sleep(ctx, polling.Pause(try)); err != nil {
			return nil, err
		}
	}
}

// askingAgain makes ten tries within about a minute.
var askingAgain = retry.Backoff{First: 200 * time.Millisecond, Most: 15 * time.Second, Tries: 10}

// askState asks for the state of an operation. Over HTTP the session outlives a request, so the question is repeated after a
// failure of a gateway. Over the binary transport the server ends the session with its connection.
func (s *Session) askState(ctx context.Context, operation *tcli.TOperationHandle) (state *tcli.TGetOperationStatusResp, _ error) {
	_, isHTTP := s.transport.(*httpTransport)
	mayPass := func(err error) bool {
		return isHTTP && ctx.Err() == nil && !errors.As(err, new(*thrift.RefusedError)) &&
			plugins.ReasonOf(classified("", err)) == plugins.ReasonUnreachable
	}
	err := askingAgain.Do(ctx, mayPass, func() (err error) {
		call, cancel := within(ctx, callTimeout)
		defer cancel()
		state, err = s.client.GetOperationStatus(call, &tcli.TGetOperationStatusReq{OperationHandle: operation})
		return err
	})
	return state, err
}

// cancelled is no *Error, because the statement may have committed just before.
func cancelled(reason plugins.Reason, text string) error {
	return &plugins.Error{Class: plugins.Permanent, Reason: reason, Err: errors.New(text)}
}
