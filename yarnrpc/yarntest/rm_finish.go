package yarntest

import (
	"google.golang.org/protobuf/proto"

	"github.com/weft-hadoop/weft/yarnrpc/hrpc"
	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

// finish answers finishApplicationMaster. It does not acknowledge the first call, like a real
// server that is still storing the result.
func (r *RM) finish(caller string, req hrpc.Request) (proto.Message, error) {
	var m pb.FinishApplicationMasterRequestProto
	if err := decode(req, &m); err != nil {
		return nil, err
	}
	app, err := r.callerApp(caller)
	if err != nil {
		return nil, err
	}
	done := false
	r.update(func() {
		if !app.sched.registered {
			err = yarnException("ApplicationMasterNotRegisteredException", "AM is not registered for known application attempt: %v", app.id)
			return
		}
		done, app.sched.finishing = app.sched.finishing, true
		if done && !app.state.Ended() {
			app.state, app.final, app.diag = rm.StateFinished, record.FinalStatus(m.GetFinalApplicationStatus()), m.GetDiagnostics()
			app.tracking = m.GetTrackingUrl()
		}
	})
	if err != nil {
		return nil, err
	}
	if done {
		r.endContainers(app.id)
	}
	return &pb.FinishApplicationMasterResponseProto{IsUnregistered: &done}, nil
}
