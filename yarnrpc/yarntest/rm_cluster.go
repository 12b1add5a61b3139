package yarntest

import (
	"google.golang.org/protobuf/proto"

	"github.com/weft-hadoop/weft/yarnrpc/hrpc"
	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

// clusterNodes answers getClusterNodes.
func (r *RM) clusterNodes(_ string, req hrpc.Request) (proto.Message, error) {
	var m pb.GetClusterNodesRequestProto
	if err := decode(req, &m); err != nil {
		return nil, err
	}
	resp := &pb.GetClusterNodesResponseProto{}
	for _, n := range r.Nodes() {
		if p := n.report(); among(m.NodeStates, p.GetNodeState()) {
			resp.NodeReports = append(resp.NodeReports, p)
		}
	}
	return resp, nil
}

// clusterMetrics answers getClusterMetrics.
func (r *RM) clusterMetrics(string, hrpc.Request) (proto.Message, error) {
	var all, lost int32
	for _, n := range r.Nodes() {
		all++
		if n.report().GetNodeState() == int32(record.NodeLost) {
			lost++
		}
	}
	return &pb.GetClusterMetricsResponseProto{ClusterMetrics: &pb.YarnClusterMetricsProto{
		NumNodeManagers: &all, NumActiveNms: new(all - lost), NumLostNms: &lost,
	}}, nil
}

// queueInfo answers getQueueInfo; an unknown queue gets an empty response.
func (r *RM) queueInfo(_ string, req hrpc.Request) (proto.Message, error) {
	var m pb.GetQueueInfoRequestProto
	if err := decode(req, &m); err != nil {
		return nil, err
	}
	if m.GetQueueName() != Queue {
		return &pb.GetQueueInfoResponseProto{}, nil
	}
	return &pb.GetQueueInfoResponseProto{QueueInfo: &pb.QueueInfoProto{
		QueueName: new(Queue), Capacity: proto.Float32(1), State: proto.Int32(int32(rm.QueueRunning)),
	}}, nil
}

// queueACLs answers getQueueUserAcls: everybody may use the queue.
func (r *RM) queueACLs(string, hrpc.Request) (proto.Message, error) {
	return &pb.GetQueueUserAclsInfoResponseProto{QueueUserAcls: []*pb.QueueUserACLInfoProto{{QueueName: new(Queue), UserAcls: []int32{1}}}}, nil
}
