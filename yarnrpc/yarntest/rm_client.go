package yarntest

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/weft-hadoop/weft/yarnrpc/hrpc"
	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// newApplication answers getNewApplication.
func (r *RM) newApplication(string, hrpc.Request) (proto.Message, error) {
	resp := &pb.GetNewApplicationResponseProto{MaximumCapability: r.max.Proto()}
	r.update(func() { resp.ApplicationId = record.ApplicationID(r.newApp().id) })
	return resp, nil
}

// Queue is the only queue that takes applications.
const Queue = "default"

// submit answers submitApplication. It ignores a repeated submission, as after a failover. The test
// launches the attempt with App.NewAttempt.
func (r *RM) submit(caller string, req hrpc.Request) (proto.Message, error) {
	var m pb.SubmitApplicationRequestProto
	if err := decode(req, &m); err != nil {
		return nil, err
	}
	s := m.GetApplicationSubmissionContext()
	size := record.FromResource(s.GetResource())
	if !size.Fits(r.max) {
		return nil, yarnException("InvalidResourceRequestException", "Invalid resource request! Cannot allocate containers as requested resource is greater than maximum allowed allocation. Requested resource type=[memory-mb], Requested resource=%v, maximum allowed allocation=%v", size, r.max)
	}
	r.update(func() {
		id := record.FromApplicationID(s.GetApplicationId())
		app := r.apps[id]
		if app == nil {
			app = &App{rm: r, id: id, state: rm.StateNew, port: -1, sched: newSchedule()}
			r.apps[id] = app
		}
		if app.submission != nil {
			return
		}
		app.submission, app.user, app.state = s, caller, rm.StateAccepted
		if s.GetQueue() != Queue && !r.createsQueues {
			app.state, app.diag = rm.StateFailed, "Application "+id.String()+" submitted by user "+caller+" to unknown queue: "+s.GetQueue()
		}
	})
	return &pb.SubmitApplicationResponseProto{}, nil
}

// report answers getApplicationReport.
func (r *RM) report(_ string, req hrpc.Request) (proto.Message, error) {
	var m pb.GetApplicationReportRequestProto
	if err := decode(req, &m); err != nil {
		return nil, err
	}
	id := record.FromApplicationID(m.GetApplicationId())
	r.mu.Lock()
	defer r.mu.Unlock()
	app := r.apps[id]
	if app == nil || app.submission == nil { // an id that was only reserved is unknown
		return nil, yarnException("ApplicationNotFoundException", "Application with id '%v' doesn't exist in RM.", id)
	}
	return &pb.GetApplicationReportResponseProto{ApplicationReport: app.proto()}, nil
}

// proto is the application's report; the caller holds the lock.
func (a *App) proto() *pb.ApplicationReportProto {
	diag := cmp.Or(a.diag, "N/A")
	return &pb.ApplicationReportProto{
		ApplicationId: record.ApplicationID(a.id), User: &a.user, Queue: new(a.submission.GetQueue()),
		Name: new(a.submission.GetApplicationName()), ApplicationType: new(a.submission.GetApplicationType()),
		ApplicationTags: a.submission.GetApplicationTags(), YarnApplicationState: new(int32(a.state)),
		FinalApplicationStatus: new(int32(a.final)), Diagnostics: &diag, Host: &a.host, RpcPort: &a.port,
		TrackingUrl: &a.tracking, OriginalTrackingUrl: &a.tracking, Progress: &a.progress,
		CurrentApplicationAttemptId: record.AttemptID(yarnid.Attempt{App: a.id, Number: a.attempt}),
	}
}

// applications answers getApplications: types, states, users and tags are looked at.
func (r *RM) applications(_ string, req hrpc.Request) (proto.Message, error) {
	var m pb.GetApplicationsRequestProto
	if err := decode(req, &m); err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	resp := &pb.GetApplicationsResponseProto{}
	for _, app := range r.apps {
		if app.submission == nil {
			continue
		}
		p := app.proto()
		tagged := len(m.ApplicationTags) == 0 || slices.ContainsFunc(p.ApplicationTags, func(t string) bool { return slices.Contains(m.ApplicationTags, t) })
		if tagged && among(m.ApplicationTypes, p.GetApplicationType()) && among(m.ApplicationStates, p.GetYarnApplicationState()) && among(m.Users, p.GetUser()) {
			resp.Applications = append(resp.Applications, p)
		}
	}
	return resp, nil
}

// among is the rule of filters: an empty list lets everything through.
func among[T comparable](list []T, v T) bool { return len(list) == 0 || slices.Contains(list, v) }

// attempts answers getApplicationAttempts.
func (r *RM) attempts(_ string, req hrpc.Request) (proto.Message, error) {
	var m pb.GetApplicationAttemptsRequestProto
	if err := decode(req, &m); err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	resp := &pb.GetApplicationAttemptsResponseProto{}
	app := r.apps[record.FromApplicationID(m.GetApplicationId())]
	if app == nil {
		return resp, nil
	}
	for n := int32(1); n <= app.attempt; n++ {
		id := yarnid.Attempt{App: app.id, Number: n}
		state := rm.AttemptFailed
		if app.current(id) && !app.state.Ended() {
			state = rm.AttemptRunning
		}
		resp.ApplicationAttempts = append(resp.ApplicationAttempts, &pb.ApplicationAttemptReportProto{
			ApplicationAttemptId: record.AttemptID(id), YarnApplicationAttemptState: new(int32(state)),
			AmContainerId: record.ContainerID(yarnid.Container{Attempt: id, ID: 1}),
		})
	}
	return resp, nil
}

// containers answers getContainers.
func (r *RM) containers(_ string, req hrpc.Request) (proto.Message, error) {
	var m pb.GetContainersRequestProto
	if err := decode(req, &m); err != nil {
		return nil, err
	}
	resp := &pb.GetContainersResponseProto{}
	app := r.App(record.FromAttemptID(m.GetApplicationAttemptId()).App)
	if app == nil {
		return resp, nil
	}
	for _, c := range app.Containers() {
		resp.Containers = append(resp.Containers, &pb.ContainerReportProto{
			ContainerId: record.ContainerID(c.ID), NodeId: record.NodeID(c.Node), ContainerState: proto.Int32(int32(record.ContainerRunning)),
		})
	}
	return resp, nil
}

// kill answers forceKillApplication: completed at the second request, as the real one often is.
func (r *RM) kill(_ string, req hrpc.Request) (proto.Message, error) {
	var m pb.KillApplicationRequestProto
	if err := decode(req, &m); err != nil {
		return nil, err
	}
	id := record.FromApplicationID(m.GetApplicationId())
	app := r.App(id)
	if app == nil || !app.submitted() {
		return nil, yarnException("ApplicationNotFoundException", "Trying to kill an absent application %v", id)
	}
	done := true
	r.update(func() {
		app.killAsked++
		if !app.state.Ended() {
			done = app.killAsked > 1
		}
		if done && !app.state.Ended() {
			app.state, app.final, app.diag = rm.StateKilled, record.FinalKilled, m.GetDiagnostics()
		}
	})
	if done {
		r.endContainers(id)
	}
	return &pb.KillApplicationResponseProto{IsKillCompleted: &done}, nil
}

// endContainers kills what an ended application left behind.
func (r *RM) endContainers(id yarnid.Application) {
	for _, n := range r.Nodes() {
		n.endAttempt(id, false)
	}
}
