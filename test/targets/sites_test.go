package targets

import (
	"cmp"
	"context"
	"encoding/json"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// site is where the runs of one target execute. It has its own program, and so its own fault points.
type site struct {
	*rig.Rig
	points rig.Points
	seed   uint64
	env    []string
	// secure is nil unless the site has Kerberos.
	secure *secureCluster
	// master is the name of the master's process in fault points. It is empty if the command itself is the master.
	master          string
	readsLocalFiles bool
	// newMachine returns a client that knows no earlier run.
	newMachine func(t *testing.T, user string) machine
	// pause starts a command, and returns when its master is stopped amid its rows. It is nil if the site cannot do that.
	pause func(p *play, command []string) (_ *rig.Running, resume func())
}

// machine is a state folder, and the user who owns it.
type machine struct{ flags, env []string }

// Only the sites with Kerberos tell these users apart.
const firstUser, secondUser = "alice", "bob"

// pointAmidRows is passed when the master accepts a unit.
const pointAmidRows = ".close.journal.before"

func (s *site) masterOf(m *mode) string {
	if s.master == "" {
		return m.Command()
	}
	return s.master
}

func newProgram(t *testing.T) *rig.Program {
	program := &rig.Program{Points: true, Binary: cmp.Or(*released, dbrig.Program.Path(t))}
	t.Cleanup(func() { must(t, program.Close()) })
	return program
}

func onOneMachine(t *testing.T) *site {
	program := newProgram(t)
	s := &site{seed: testenv.Seed(t), Rig: rig.New(t, nil, nil, program), points: program.PointsFor(t), readsLocalFiles: true, pause: pauseCommand}
	s.newMachine = func(t *testing.T, _ string) machine { return machine{flags: []string{"--state-dir=" + t.TempDir()}} }
	return s
}

// pauseCommand is the pause of a site at which the command itself is the master.
func pauseCommand(p *play, command []string) (_ *rig.Running, resume func()) {
	point := p.mode.Command() + pointAmidRows
	if p.mode == cdc { // a stream has no units
		point = p.mode.Command() + ".*.result.before"
	}
	p.site.points.Stop(p.t, point, skipsOf(p.mode))
	weft := p.start(p.home, command)
	weft.AwaitStopped(p.t)
	return weft, func() { weft.Signal(p.t, syscall.SIGCONT) }
}

// skipsOf returns how often a paused run passes its point. The first record of a journal says that the target is prepared.
func skipsOf(m *mode) int {
	if m == cdc {
		return 0
	}
	return 1
}

// secureCluster is YARN, HDFS and Hive with Kerberos.
type secureCluster struct {
	hadoop *cluster.SecureHadoop
	hive   *cluster.Hive
}

// newSecureCluster returns the cluster with a release of Hive. Hive 2.3 has Hadoop 2.7 without ACLs.
func newSecureCluster(t *testing.T, version cluster.HiveVersion) *secureCluster {
	hadoop := server(t, "YARN for Hive "+string(version), func(ctx context.Context) (*cluster.SecureHadoop, error) {
		options := cluster.HadoopOptions{AMExpiry: 2 * rig.Timeout, NodeExpiry: rig.Timeout,
			YarnSite: map[string]string{"yarn.log-aggregation-enable": "false"}}
		if version == cluster.Hive2 {
			options.Version = cluster.Hadoop2
		}
		return cluster.StartSecureHadoop(ctx, options, "authentication", "authentication")
	})
	hive := server(t, "Hive with Kerberos "+string(version), func(ctx context.Context) (*cluster.Hive, error) {
		return cluster.StartHive(ctx, cluster.HiveOptions{Version: version, Queries: true, Secure: hadoop})
	})
	for _, user := range []string{firstUser, secondUser} {
		must(t, hadoop.Mkdir(t.Context(), "/user/"+user, user, "700"))
	}
	return &secureCluster{hadoop, hive}
}

// withKerberos runs on one machine, as two users of a cluster. That finds their conflicts ten times faster than YARN does.
func withKerberos(t *testing.T) *site { return newSecureCluster(t, cluster.Hive4).fromOneMachine(t) }

func withOldCluster(t *testing.T) *site { return newSecureCluster(t, cluster.Hive2).fromOneMachine(t) }

func (c *secureCluster) fromOneMachine(t *testing.T) *site {
	s := onOneMachine(t)
	s.secure = c
	s.env = append(c.hadoop.ClientEnv(), "HIVE_CONF_DIR="+c.hive.ConfDir)
	s.newMachine = func(t *testing.T, user string) machine {
		return machine{flags: append(c.login(user), "--state-dir="+t.TempDir())}
	}
	return s
}

func (c *secureCluster) login(user string) []string {
	return []string{"--principal=" + user, "--keytab=" + c.hadoop.Keytab}
}

func onYARN(t *testing.T) *site { return newSecureCluster(t, cluster.Hive4).inContainers(t) }

func onOldYARN(t *testing.T) *site { return newSecureCluster(t, cluster.Hive2).inContainers(t) }

func (c *secureCluster) inContainers(t *testing.T) *site {
	program := newProgram(t)
	s := &site{seed: testenv.Seed(t), Rig: rig.New(t, c.hadoop.Hadoop, nil, program), points: program.PointsFor(t), master: "am",
		secure: c, env: []string{"HIVE_CONF_DIR=" + c.hive.ConfDir}}
	s.newMachine = func(_ *testing.T, user string) machine { // a kill of the master ends the application
		return machine{flags: append(c.login(user), "--submit", "-Dyarn.staging=/user/"+user+"/"+newName(), "-Dyarn.maxMasterAttempts=1")}
	}
	s.pause = func(p *play, command []string) (*rig.Running, func()) {
		point := s.master + pointAmidRows
		if p.mode == cdc {
			point = s.master + ".*.result.before"
		}
		s.points.Stop(p.t, point, skipsOf(p.mode))
		weft := p.start(p.home, command)
		master := weft.StoppedMaster(p.t, s.Rig, weft.Application(p.t, s.Rig, p.runID(p.night)))
		return weft, func() { must(p.t, master.Resume()) }
	}
	return s
}

func onKubernetes(t *testing.T) *site {
	kube := server(t, "Kubernetes", func(ctx context.Context) (*cluster.Kubernetes, error) {
		return cluster.StartKubernetes(ctx, cluster.KubernetesOptions{})
	})
	built, bucket := newProgram(t), dbrig.Shared.Bucket(t, cluster.MinIO)
	program := built.ForPods(t)
	points := program.PointsFor(t)
	namespace := dbrig.Must(kube.NewNamespace(t.Context(), nil))(t)
	t.Cleanup(func() { must(t, namespace.Close()) })
	image := dbrig.Must(kube.ImportWeft(t.Context(), built.Path(t)))(t)
	template := jsonFile(t, "pod.json", rig.Params{"apiVersion": "v1", "kind": "Pod", "spec": rig.Params{
		"shareProcessNamespace": true, // process 1 of a container cannot kill itself
		"volumes":               []rig.Params{{"name": "points", "hostPath": rig.Params{"path": filepath.Dir(program.Path(t))}}},
		"containers": []rig.Params{{"name": "weft", "env": []rig.Params{{"name": "AWS_EC2_METADATA_DISABLED", "value": "true"}},
			"volumeMounts": []rig.Params{{"name": "points", "mountPath": filepath.Dir(built.Path(t))}}}},
	}})
	file := jsonFile(t, "weft-site.json", rig.Params{"cluster": "kubernetes", "yarn": rig.Params{"masterMemoryMiB": 512, "maxMasterAttempts": 1},
		"kubernetes": rig.Params{"image": image, "masterCpu": "10m", "workerCpu": "10m", "masterTemplate": template, "workerTemplate": template}})
	s := &site{seed: testenv.Seed(t), Rig: rig.New(t, nil, nil, program), points: points, master: "am",
		env: append(bucket.Store.Environ(), "KUBECONFIG="+namespace.Kubeconfig, "WEFT_CONF_DIR="+filepath.Dir(file))}
	role := s.Run(t, rig.Call{Args: []string{"role"}, Env: s.env})
	role.Want(t, 0)
	dbrig.Must(kube.Kubectl(t.Context(), role.Stdout, "--namespace", namespace.Name, "apply", "--validate=false", "-f", "-"))(t)
	s.newMachine = func(*testing.T, string) machine {
		return machine{flags: []string{"--submit", "-Dkubernetes.staging=" + bucket.URI(newName())}}
	}
	return s
}

func jsonFile(t *testing.T, name string, content any) string {
	return rig.File(t, name, string(dbrig.Must(json.Marshal(content))(t)))
}
