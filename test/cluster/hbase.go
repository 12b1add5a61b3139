package cluster

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"
)

//go:embed hbase.xml
var hbasePom string

//go:embed HBaseServers.java
var hbaseServers string

//go:embed HBasePolicies.java
var hbasePolicies string

// hbaseLimit is how long a server of HBase may take to start: 10 s on an idle machine.
const hbaseLimit = 10 * time.Minute

// HBaseOptions says what StartHBase starts.
type HBaseOptions struct {
	// KDC, if not nil, makes HBase require Kerberos and issue tokens.
	KDC *KDC
	// Site has more properties of hbase-site.xml, for servers and clients.
	Site map[string]string
	// Benchmark gives the servers a large heap and the optimising compiler. They start more slowly.
	Benchmark bool
}

// HBase is ZooKeeper, a master and a region server in one private process on loopback, with tables on the local file
// system. A second region server, which tests may kill, has a process of its own.
//
// HBase checks permissions. The user of the operating system may do everything.
type HBase struct {
	// Quorum is host:port of ZooKeeper, the value of hbase.zookeeper.quorum.
	Quorum string
	// RegionServer is host:port of the first region server.
	RegionServer string
	// ConfDir is the folder of hbase-site.xml, for HBASE_CONF_DIR.
	ConfDir string

	box          *sandbox
	java         []string // the program, its flags, and last the class path
	main, second *process
	ports        hbasePorts
}

type hbasePorts struct{ zooKeeper, master, first, second, commands int }

// StartHBase starts HBase 2.6 and returns when it serves. The first call on a machine fetches 110 MB of jars.
// ctx limits only the start.
func StartHBase(ctx context.Context, opts HBaseOptions) (*HBase, error) {
	box, err := newSandbox("hbase")
	if err != nil {
		return nil, fmt.Errorf("start hbase: %w", err)
	}
	h := &HBase{box: box, ConfDir: box.path("conf")}
	if err := h.bringUp(ctx, opts); err != nil {
		return nil, fmt.Errorf("start hbase: %w", errors.Join(err, h.Close()))
	}
	return h, nil
}

func (h *HBase) bringUp(ctx context.Context, opts HBaseOptions) error {
	j, err := findJVM(ctx, h.box.cache)
	if err != nil {
		return err
	}
	path, err := prepareHBase(ctx, h.box.cache, j)
	if err != nil {
		return err
	}
	for _, port := range []*int{&h.ports.zooKeeper, &h.ports.master, &h.ports.first, &h.ports.second, &h.ports.commands} {
		if *port, err = h.box.ports.take(); err != nil {
			return err
		}
	}
	h.Quorum, h.RegionServer = fmt.Sprintf("127.0.0.1:%d", h.ports.zooKeeper), fmt.Sprintf("127.0.0.1:%d", h.ports.first)
	if err := errors.Join(h.box.mkdirs("log", "tmp"), h.writeSite(ctx, opts)); err != nil {
		return err
	}
	h.java = append(append([]string{j.java}, h.javaFlags(opts)...), "-cp", h.ConfDir+":"+path)
	env := []string{"PATH=" + os.Getenv("PATH"), "LANG=C.UTF-8", "TZ=UTC"}
	flags := append(quickStartFlags(), "-Xmx512m")
	if opts.Benchmark {
		flags = []string{"-Xmx2g"}
	}
	h.main = h.box.newProcess("hbase", append(h.Java(flags...), "HBaseServers", strconv.Itoa(h.ports.commands)), env)
	h.second = h.box.newProcess("regionserver", append(h.Java(flags...), "org.apache.hadoop.hbase.regionserver.HRegionServer",
		fmt.Sprintf("-Dhbase.regionserver.port=%d", h.ports.second), "start"), env)
	return h.start(ctx, h.main, "cells", "hbase:acl", "") // the master creates this table last
}

// prepareHBase fetches and compiles what is missing in the cache, and returns the class path.
func prepareHBase(ctx context.Context, cache string, j jvm) (string, error) {
	dir, err := cachedFolder(ctx, cache, "hbase-"+shortHash(hbasePom), 3*fetchLimit, func(ctx context.Context, dir string) error {
		return mavenJars(ctx, cache, j, hbasePom, dir)
	})
	if err != nil {
		return "", err
	}
	jars, err := classPath(dir)
	if err != nil {
		return "", err
	}
	classes, err := cachedFolder(ctx, cache, "hbase-classes-"+shortHash(hbaseServers+hbasePolicies+hbasePom+j.build), hbaseLimit, func(ctx context.Context, dir string) error {
		if err := os.WriteFile(filepath.Join(dir, "HBasePolicies.java"), []byte(hbasePolicies), 0o644); err != nil {
			return err
		}
		return compileForHBase(ctx, j.java, dir+":"+jars, dir, "HBaseServers", hbaseServers)
	})
	return classes + ":" + jars, err
}

func compileForHBase(ctx context.Context, java, classPath, dir, class, source string) error {
	if err := os.WriteFile(filepath.Join(dir, class+".java"), []byte(source), 0o644); err != nil {
		return err
	}
	_, err := commandOutput(ctx, dir, os.Environ(), java, "-XX:TieredStopAtLevel=1", "-m", "jdk.compiler/com.sun.tools.javac.Main", "-proc:none", "-cp", classPath, class+".java")
	return err
}

// Compile compiles a class, which the method Java can then run.
func (h *HBase) Compile(ctx context.Context, class, source string) error {
	return compileForHBase(ctx, h.java[0], h.java[len(h.java)-1], h.ConfDir, class, source)
}

func (h *HBase) javaFlags(opts HBaseOptions) []string {
	flags := []string{"-XX:+UseSerialGC", "-Djava.io.tmpdir=" + h.box.path("tmp"),
		"-Djava.net.preferIPv4Stack=true", "-Dzookeeper.forceSync=no", "-Dzookeeper.sasl.client=false", "-Dsun.net.httpserver.nodelay=true",
		"--add-opens=java.security.jgss/sun.security.krb5=ALL-UNNAMED"}
	for _, pkg := range []string{"java.lang", "java.lang.reflect", "java.io", "java.nio", "java.util", "java.util.concurrent",
		"jdk.internal.misc", "jdk.internal.ref", "sun.nio.ch", "sun.net.dns", "sun.net.util"} {
		flags = append(flags, "--add-opens=java.base/"+pkg+"=ALL-UNNAMED")
	}
	if opts.KDC != nil {
		flags = append(flags, "-Djava.security.krb5.conf="+opts.KDC.Conf)
	}
	return flags
}

// Java returns the command line of a Java program that has HBase's jars and the settings of this HBase.
func (h *HBase) Java(args ...string) []string {
	return append(h.java[:len(h.java):len(h.java)], args...)
}

// start starts a process and waits until a command succeeds.
func (h *HBase) start(ctx context.Context, p *process, command string, args ...string) error {
	if err := p.start(); err != nil {
		return err
	}
	return Await(ctx, hbaseLimit, p.name+" in "+h.box.dir, func(ctx context.Context) error {
		if err := p.alive(); err != nil {
			return err
		}
		return h.do(ctx, command, args...)
	})
}

// StartSecond starts the second region server, also after KillSecond.
func (h *HBase) StartSecond(ctx context.Context) error {
	return h.start(ctx, h.second, "server", "hbase:meta", strconv.Itoa(h.ports.second))
}

// KillSecond sends SIGKILL to the second region server and ends its session in ZooKeeper. The master then recovers its
// regions from the write-ahead log.
func (h *HBase) KillSecond(ctx context.Context) error {
	if err := h.second.kill(); err != nil {
		return err
	}
	return h.do(ctx, "expire", "hbase:meta", strconv.Itoa(h.ports.second))
}

// Close kills the processes and removes their work folder. It may be called twice.
func (h *HBase) Close() error {
	if err := h.box.close(); err != nil {
		return fmt.Errorf("close hbase: %w", err)
	}
	return nil
}
