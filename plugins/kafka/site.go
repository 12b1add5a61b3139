package kafka

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/weft-hadoop/weft/plugins"
)

func (s *session) resources() []plugins.Resource {
	return []plugins.Resource{{Dataset: plugins.Dataset{Namespace: "kafka://" + s.Brokers[0], Name: s.Topic},
		Servers: s.Brokers, Table: s.Topic, Identify: s.identify, FindWait: s.findWait}}
}

// findWait looks for a partition whose broker is away. The client would try it again and again, without a word.
func (s *session) findWait(ctx context.Context) (string, error) {
	topic, err := s.topic(ctx)
	isAsked := map[int32]bool{}
	for _, p := range topic.Partitions {
		if isAsked[p.Leader] {
			continue
		}
		isAsked[p.Leader] = true
		if p.Leader < 0 {
			return fmt.Sprintf("a broker of partition %d of %s", p.Partition, s.subject()), nil
		}
		if _, err := s.client.Broker(int(p.Leader)).Request(ctx, &kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{}}); err != nil {
			return fmt.Sprintf("broker %d, which has partition %d of %s: %v", p.Leader, p.Partition, s.subject(), err), nil
		}
	}
	return "", err
}

// identify joins the id of the cluster with each address that a broker announces, because a clone keeps the id.
func (s *session) identify(ctx context.Context) (site plugins.Site, _ error) {
	if err := s.connect(ctx); err != nil {
		return site, err
	}
	cluster, err := s.admin.BrokerMetadata(ctx)
	if err != nil || len(cluster.Brokers) == 0 {
		return site, s.failure("list the brokers of", err)
	}
	for _, b := range cluster.Brokers {
		site.IDs = append(site.IDs, cluster.Cluster+" "+net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port))))
	}
	// The other side may use another listener. Their list identifies a broker only if it has its host.
	broker, err := s.settings(ctx, kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(cluster.Brokers[0].NodeID)))
	if err != nil {
		return site, ctx.Err() // hosted services refuse the question in many ways
	}
	listeners := cmp.Or(broker["advertised.listeners"], broker["listeners"])
	if strings.Contains(listeners, "://"+cluster.Brokers[0].Host+":") {
		site.IDs = append(site.IDs, cluster.Cluster+" "+listeners)
	}
	return site, nil
}
