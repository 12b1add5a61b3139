package yarn

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/yarn/containerlog"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// The logs of an active run are still on the nodes. The ResourceManager lists only the containers that are running, and
// the master of each app attempt. The logs of those masters name the containers that have ended.

// Deadlines of the web service of a NodeManager: to connect and begin to answer,
// and for all logs of one container.
const (
	nodeAnswer   = 10 * time.Second
	nodeDeadline = 5 * time.Minute
)

// containerAddress says where the logs of a container may be. Both node and host may be unknown.
type containerAddress struct {
	id yarnid.Container
	// node is the web address of its NodeManager, and host the name of its machine.
	node, host string
}

// nodeLogs reads logs from the NodeManagers.
type nodeLogs struct {
	*clusterRun
	client *http.Client
	nodes  []record.NodeReport // nil until a container must be searched
}

// runningLogs visits the logs of each container of an active run once.
func (f *clusterRun) runningLogs(ctx context.Context, r backend.LogRequest) error {
	client, err := f.cluster.WebClient(nodeAnswer)
	if err != nil {
		return err
	}
	defer client.CloseIdleConnections()
	n := &nodeLogs{clusterRun: f, client: client}
	list, err := n.containers(ctx)
	if err != nil {
		return err
	}
	if only := r.Container; only != "" {
		list = slices.DeleteFunc(list, func(l containerAddress) bool { return l.id.String() != only })
		if len(list) == 0 {
			id, err := yarnid.ParseContainer(only)
			if err != nil {
				return errcode.New(errcode.Usage, "--container "+only, err)
			}
			list = []containerAddress{{id: id}}
		}
	}
	var last error
	for _, l := range list {
		if err := n.visit(ctx, l, r.Visit); err != nil {
			f.session.Log.Warn("logs of a container are missing", "err", err)
			last = err
		}
	}
	if last != nil && r.Seen() == 0 {
		return errcode.New(errcode.NotFound, "logs of "+f.application(), last)
	}
	return nil
}

// containers lists what may have logs, in the order of their ids.
func (n *nodeLogs) containers(ctx context.Context) ([]containerAddress, error) {
	attempts, err := n.yarn.Attempts(ctx, n.report.ID)
	if err != nil {
		return nil, fmt.Errorf("list app attempts of %s: %w", n.application(), err)
	}
	found := map[yarnid.Container]containerAddress{}
	for _, attempt := range attempts {
		running, err := n.yarn.Containers(ctx, attempt.ID) // YARN answers with those of the current attempt
		if err != nil {
			return nil, fmt.Errorf("list containers of %v: %w", attempt.ID, err)
		}
		for _, c := range running {
			found[c.ID] = containerAddress{id: c.ID, node: c.NodeHTTP}
		}
	}
	for _, attempt := range attempts {
		if attempt.Master == (yarnid.Container{}) {
			continue
		}
		master := cmp.Or(found[attempt.Master], containerAddress{id: attempt.Master})
		found[master.id] = master
		for _, granted := range n.grantedTo(ctx, master) {
			found[granted.id] = cmp.Or(found[granted.id], granted)
		}
	}
	return slices.SortedFunc(maps.Values(found), func(a, b containerAddress) int {
		return cmp.Or(cmp.Compare(a.id.Attempt.Number, b.id.Attempt.Number), cmp.Compare(a.id.ID, b.id.ID))
	}), nil
}

// grantLine finds the attributes container and node, which a master logs for each container that it starts, as text or as JSON.
var grantLine = regexp.MustCompile(`\bcontainer"?[=:]"?(container_\w+).*\bnode"?[=:]"?([^\s",}]+)`)

// grantedTo returns the containers that the log of a master names.
func (n *nodeLogs) grantedTo(ctx context.Context, master containerAddress) (granted []containerAddress) {
	findGrants := func(_, _ string, log io.Reader) error {
		lines := bufio.NewReaderSize(log, 64<<10)
		for {
			line, _, err := lines.ReadLine() // a longer line comes in pieces
			if err != nil {
				return nil
			}
			if match := grantLine.FindSubmatch(line); match != nil {
				if id, err := yarnid.ParseContainer(string(match[1])); err == nil && id.Attempt == master.id.Attempt {
					granted = append(granted, containerAddress{id: id, host: string(match[2])})
				}
			}
		}
	}
	_ = n.visit(ctx, master, findGrants) // the later visit of this log reports a failure
	return granted
}

// visit visits the logs of one container. If its NodeManager is unknown, it asks each one that may have them.
func (n *nodeLogs) visit(ctx context.Context, l containerAddress, visit containerlog.Visit) (err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, nodeDeadline, fmt.Errorf("not read within %s", nodeDeadline))
	defer cancel()
	if l.node != "" {
		return containerlog.WalkRunning(ctx, n.client, l.node, l.id.String(), visit)
	}
	if n.nodes == nil {
		if n.nodes, err = n.yarn.Nodes(ctx, record.NodeRunning); err != nil {
			return fmt.Errorf("list nodes: %w", err)
		}
	}
	last := fmt.Errorf("no running node has logs of %v", l.id)
	for _, node := range n.nodes {
		if l.host != "" && node.ID.Host != l.host {
			continue
		}
		hasLogs := false // a node that has never had the container answers with an empty list
		err := containerlog.WalkRunning(ctx, n.client, n.cluster.Conf.WebScheme()+"://"+node.HTTP, l.id.String(), func(container, name string, log io.Reader) error {
			hasLogs = true
			return visit(container, name, log)
		})
		if hasLogs {
			return err
		}
		last = cmp.Or(err, last)
	}
	return last
}
