package increment

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// A server may get another address, such as the port of a proxy. It is the same source if it names itself as it did in the
// last run. A clone cannot do that; see plugins.Site.

func hasSameAddresses(a, b [][]string) bool { return slices.EqualFunc(a, b, slices.Equal) }

// keepFirstServers is for a run that continues the position of a stream.
func (s *search) keepFirstServers(was *job.Stream) {
	s.Stream.FirstServers = was.FirstAddresses()
	if hasSameAddresses(s.Stream.FirstServers, s.Stream.Source.Servers) {
		s.Stream.FirstServers = nil
	}
}

// takesOverFrom reports whether a position that an operator sets continues the same job from another server, as after a
// failover. Both positions then share their first servers, so that the way back is a question too.
func (s *search) takesOverFrom(ctx context.Context, p checkpoint.Position, location string) bool {
	return location != "" && p.Location == location && sameTargetServer(ctx, p.Stream.Target, s.Stream.Target) && !s.hasServersOf(ctx, p.Stream)
}

// hasTakenTurns reports whether two positions at different servers have one origin; see takesOverFrom.
func hasTakenTurns(a, b *job.Stream) bool {
	return !hasSameAddresses(a.Source.Servers, b.Source.Servers) && hasSameAddresses(a.FirstAddresses(), b.FirstAddresses())
}

// hasSameIDs reports whether all servers have named themselves, and alike.
func hasSameIDs(a, b []string) bool {
	return len(a) > 0 && slices.Equal(a, b) && !slices.Contains(a, "")
}

// identifyServers sets Stream.ServerIDs. A server that does not answer has no id.
func (s *search) identifyServers(ctx context.Context) {
	resources := append(plugins.ResourcesOf(s.reader), plugins.SourceInfoOf(s.reader).Queried...)
	ids := make([]string, len(s.Stream.Source.Servers))
	for i, addresses := range s.Stream.Source.Servers {
		at := slices.IndexFunc(resources, func(r plugins.Resource) bool { return r.Identify != nil && slices.Equal(r.Servers, addresses) })
		if at < 0 {
			continue
		}
		if site, err := s.Servers.Identify(ctx, resources[at]); err == nil && len(site.IDs) > 0 {
			ids[i], s.Stream.ServerIDs = checkpoint.Digest(site.IDs), ids
		}
	}
}

// hasServersOf reports whether this run reads the servers that a stream has read.
func (s *search) hasServersOf(ctx context.Context, was *job.Stream) bool {
	a, b := was.Source.Servers, s.Stream.Source.Servers
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if !hasSameID(was, s.Stream, i) && !sqlconn.SameServer(ctx, a[i], b[i]) {
			return false
		}
	}
	return true
}

func hasSameID(a, b *job.Stream, server int) bool {
	return server < len(a.ServerIDs) && server < len(b.ServerIDs) && a.ServerIDs[server] != "" && a.ServerIDs[server] == b.ServerIDs[server]
}

// atEachAddress calls do with the addresses that the positions have for the source, and then with those of the job. The
// record of the target keeps the positions of a job under the addresses of their last run.
func (s *search) atEachAddress(ctx context.Context, positions []checkpoint.Position, do func() error) error {
	own := s.Stream.Source.Servers
	var all [][][]string
	for _, p := range positions {
		if p.Stream == nil || p.Stream.ServerIDs == nil {
			continue
		}
		isIt := func(servers [][]string) bool { return hasSameAddresses(servers, p.Stream.Source.Servers) }
		if !isIt(own) && !slices.ContainsFunc(all, isIt) && s.hasServersOf(ctx, p.Stream) {
			all = append(all, p.Stream.Source.Servers)
		}
	}
	defer func() { s.Stream.Source.Servers = own }()
	for _, servers := range append(all, own) {
		s.Stream.Source.Servers = servers
		if err := do(); err != nil {
			return err
		}
	}
	return nil
}
