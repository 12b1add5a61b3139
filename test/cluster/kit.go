package cluster

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
)

// kit names the cached files that a Hadoop needs to start.
type kit struct {
	jvm       jvm
	classPath string
	nnImage   string // a formatted, empty name folder: copying it saves a JVM start
	haImage   string // for a pair of NameNodes: a name folder and the folder of shared edits; "" unless wanted
	archive   classArchive
	flags     []string // further flags of the JVM
	nodeFirst string   // goes before the jars in the class path of NodeManagers; "" for nothing
	pathFirst string   // goes before PATH, with its colon
}

// kitFor returns the kit of the release that the options ask for.
func kitFor(ctx context.Context, cache string, opts HadoopOptions) (kit, error) {
	switch opts.Version {
	case Hadoop2:
		return prepareHadoop2(ctx, cache)
	case Hadoop34:
		return prepareHadoop3(ctx, cache, java17, hadoop34Pom, opts.HA)
	}
	return prepareHadoop3(ctx, cache, findJVM, hadoopPom, opts.HA)
}

// prepareHadoop3 fetches and makes what the release of a pom lacks in the cache.
func prepareHadoop3(ctx context.Context, cache string, find javaFinder, pom string, ha bool) (kit, error) {
	j, err := find(ctx, cache)
	if err != nil {
		return kit{}, err
	}
	jars, err := hadoopJars(ctx, cache, j, pom)
	if err != nil {
		return kit{}, err
	}
	k := kit{jvm: j}
	if k.classPath, err = classPath(jars); err != nil {
		return kit{}, err
	}
	if k.nnImage, err = k.format(ctx, cache, "nn-"+shortHash(pom), false); err != nil {
		return kit{}, err
	}
	if ha {
		if k.haImage, err = k.format(ctx, cache, "nnha-"+shortHash(pom), true); err != nil {
			return kit{}, err
		}
	}
	k.archive, err = j.archiveOf(ctx, jars, k.classPath)
	return k, err
}

// format makes a formatted name folder or, for a pair of NameNodes, a folder with "nn" and "shared-edits". The cluster id is
// the same for all Hadoops of this package.
func (k kit) format(ctx context.Context, cache, name string, ha bool) (string, error) {
	return cachedFolder(ctx, cache, name, prepareLimit, func(ctx context.Context, dir string) error {
		work, err := os.MkdirTemp("", "weft-format-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(work)
		lay := layout{dir: work, ends: endpoints{nns: []namePorts{{9000, 9001}}}, opts: HadoopOptions{HA: ha}}
		if ha {
			lay.ends.nns = append(lay.ends.nns, namePorts{9002, 9003})
		}
		if err := os.Mkdir(filepath.Join(work, "tmp"), 0o755); err != nil {
			return err
		}
		conf := confDir{core: lay.core(), hdfs: lay.hdfs().with(lay.nameNode(0)), logLevel: "INFO"}
		if err := conf.write(filepath.Join(work, "conf", string(NameNode))); err != nil {
			return err
		}
		argv := append(k.argv(work, NameNode), "-format", "-force", "-nonInteractive", "-clusterid", "weft-test")
		if _, err := commandOutput(ctx, work, k.env(work, string(NameNode)), argv...); err != nil {
			return err
		}
		if !ha {
			return copyTree(filepath.Join(work, "nn"), dir)
		}
		for _, part := range []string{"nn", sharedEdits} {
			if err := copyTree(filepath.Join(work, part), filepath.Join(dir, part)); err != nil {
				return err
			}
		}
		return nil
	})
}

// serverArgv begins the command line of a server that works in dir.
func (j jvm) serverArgv(dir string, heapMiB int) []string {
	argv := append([]string{j.java, fmt.Sprintf("-Xmx%dm", heapMiB), "-Djava.io.tmpdir=" + dir + "/tmp"}, quickStartFlags()...)
	if j.release == 8 {
		return argv
	}
	for _, pkg := range []string{"java.lang", "java.util", "java.io"} {
		argv = append(argv, "--add-opens", "java.base/"+pkg+"=ALL-UNNAMED")
	}
	return append(argv, "--add-exports", "java.security.jgss/sun.security.krb5=ALL-UNNAMED")
}

// argv is the command line of a daemon that works in dir. The configuration comes after the jars, else an AppCDS archive is
// refused.
func (k kit) argv(dir string, d Daemon) []string {
	argv := k.jvm.serverArgv(dir, 256)
	first := ""
	if k.nodeFirst != "" && d.kind() == nodeManager {
		first = k.nodeFirst + ":"
	} else {
		argv = append(argv, k.archive.flags(string(d))...)
	}
	argv = append(argv, k.flags...)
	cp := fmt.Sprintf("%s%s:%s/web:%s/conf/%s", first, k.classPath, dir, dir, d)
	return append(argv, "-cp", cp, d.mainClass())
}

// env is the whole environment of a daemon or Java tool with the configuration folder conf/<conf>.
func (k kit) env(dir, conf string) []string {
	return []string{
		"PATH=" + k.pathFirst + os.Getenv("PATH"), "LANG=C.UTF-8", "TZ=UTC", "HOME=" + dir,
		"JAVA_HOME=" + k.jvm.home, "HADOOP_CONF_DIR=" + filepath.Join(dir, "conf", conf),
	}
}
