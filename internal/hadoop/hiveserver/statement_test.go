package hiveserver

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/apache/thrift/lib/go/thrift"
	tcli "github.com/beltran/gohive/v2/hiveserver"

	own "github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// lateCause is a server whose statement has failed. It tells the cause only after some questions, as Hive does at an unlucky moment.
type lateCause struct{ silentAnswers int }

func (l *lateCause) Call(_ context.Context, _ string, _, result thrift.TStruct) (thrift.ResponseMeta, error) {
	status := &tcli.TGetOperationStatusResp{Status: &tcli.TStatus{}, OperationState: new(tcli.TOperationState_ERROR_STATE)}
	if l.silentAnswers--; l.silentAnswers < 0 {
		status.ErrorMessage = new("Permission denied")
	}
	result.(*tcli.TCLIServiceGetOperationStatusResult).Success = status
	return thrift.ResponseMeta{}, nil
}

func TestFailedStatementWaitsBrieflyForItsCause(t *testing.T) {
	for silentAnswers, hasCause := range map[int]bool{0: true, 2: true, 1000: false} {
		s := &Session{client: tcli.NewTCLIServiceClient(&lateCause{silentAnswers})}
		end, err := s.await(t.Context(), &tcli.TOperationHandle{})
		if end == nil || err == nil || strings.Contains(err.Error(), "Permission denied") != hasCause {
			t.Errorf("after %d answers without a cause: %v", silentAnswers, err)
		}
	}
}

// gateway fails some calls, and then reports success. It keeps the statements, and refuses them with its refusal.
type gateway struct {
	failure         error
	failures, calls int
	refusal         string
	statements      []string
}

func (g *gateway) Call(_ context.Context, _ string, args, result thrift.TStruct) (thrift.ResponseMeta, error) {
	if g.calls++; g.calls <= g.failures {
		return thrift.ResponseMeta{}, g.failure
	}
	switch result := result.(type) {
	case *tcli.TCLIServiceGetOperationStatusResult:
		result.Success = &tcli.TGetOperationStatusResp{Status: &tcli.TStatus{}, OperationState: new(tcli.TOperationState_FINISHED_STATE)}
	case *tcli.TCLIServiceExecuteStatementResult:
		g.statements = append(g.statements, args.(*tcli.TCLIServiceExecuteStatementArgs).Req.Statement)
		result.Success = &tcli.TExecuteStatementResp{Status: &tcli.TStatus{}, OperationHandle: &tcli.TOperationHandle{}}
		if g.refusal != "" {
			result.Success.Status = &tcli.TStatus{StatusCode: tcli.TStatusCode_ERROR_STATUS, ErrorMessage: &g.refusal}
		}
	}
	return thrift.ResponseMeta{}, nil
}

func TestStatementOverHTTPOutlivesAFailedQuestion(t *testing.T) {
	badGateway := errors.New("the gateway answers 502 Bad Gateway")
	for name, c := range map[string]struct {
		transport       transport
		failure         error
		failures, calls int
	}{
		"passes":  {&httpTransport{}, badGateway, 3, 4},
		"stays":   {&httpTransport{}, badGateway, 100, askingAgain.Tries},
		"binary":  {&binaryTransport{}, badGateway, 1, 1},
		"refused": {&httpTransport{}, &own.RefusedError{Text: "401"}, 1, 1},
		"path":    {&httpTransport{}, misconfigured("", errors.New("404")), 1, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			g := &gateway{failure: c.failure, failures: c.failures}
			s := &Session{transport: c.transport, client: tcli.NewTCLIServiceClient(g)}
			if _, err := s.await(t.Context(), &tcli.TOperationHandle{}); g.calls != c.calls || (err == nil) != (c.calls > c.failures) {
				t.Errorf("%s: %d calls, %v", name, g.calls, err)
			}
		})
	}
}

func TestCreateSettingOfTheURL(t *testing.T) {
	const set = "SET hive.create.as.external.legacy="
	for _, c := range []struct {
		settings, refusal, want string
		fails                   bool
	}{
		{"", "", "", false},
		{";hiveCreateAsExternalLegacy=TRUE", "", set + "true", false},
		{";hivecreateasexternallegacy=false", "hive configuration hive.create.as.external.legacy does not exists.", set + "false", false},
		{";hiveCreateAsExternalLegacy=true", "Cannot modify hive.create.as.external.legacy at runtime", set + "true", true},
	} {
		u, err := ParseURL("jdbc:hive2://h/" + c.settings)
		if err != nil || len(u.conf) > 0 {
			t.Fatalf("%s applies to all sessions, or is refused: %v", c.settings, err)
		}
		g := &gateway{refusal: c.refusal}
		s := &Session{server: &server{settings: u.settings}, client: tcli.NewTCLIServiceClient(g)}
		if err := s.ApplyCreateSetting(t.Context()); (err != nil) != c.fails || strings.Join(g.statements, ";") != c.want {
			t.Errorf("%s: %q, %v", c.settings, g.statements, err)
		}
	}
}
