package cluster

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/scripts/image/oci"
)

// ToolsImage is on every node. It has BusyBox (sh, wget, nc and so on). Without a command it waits for ever.
const ToolsImage = "localhost/tools:1"

// kubernetesPackages are the builds of conda-forge. containerd and runc come from Debian.
var kubernetesPackages = []string{"kubernetes-server=1.34.3", "kubernetes-client=1.34.3", "etcd=3.4.16", "cni-plugins=1.3.0"}

// kubernetesKit is the programs of a cluster, in the cache folder.
type kubernetesKit struct {
	conda, debian string
	toolsArchive  string
}

func (k kubernetesKit) path() string {
	return k.debian + "/usr/bin:" + k.debian + "/usr/sbin:" + k.conda + "/bin:/usr/sbin:/usr/bin:/sbin:/bin"
}

func (k kubernetesKit) cni() string { return k.conda + "/lib/cni" }

func fetchKubernetes(ctx context.Context) (kit kubernetesKit, err error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return kit, err
	}
	if err := install(ctx, cache, tool{"ip", "iproute2"}, tool{"nsenter", "util-linux"}); err != nil {
		return kit, err
	}
	if kit.conda, err = condaFolder(ctx, cache, kubernetesPackages[0], kubernetesPackages[1:]...); err != nil {
		return kit, err
	}
	kit.debian, err = cachedFolder(ctx, cache, "containerd-"+shortHash(ToolsImage), installLimit, func(ctx context.Context, dir string) error {
		if err := unpackPackages(ctx, dir, "containerd", "runc", "busybox-static"); err != nil {
			return err
		}
		return writeToolsImage(ctx, dir)
	})
	kit.toolsArchive = filepath.Join(kit.debian, "tools.tar")
	return kit, err
}

func writeToolsImage(ctx context.Context, dir string) error {
	path, err := firstFile(dir, "bin/busybox")
	if err != nil {
		path = filepath.Join(dir, "usr/bin/busybox") // since Debian 13
	}
	binary, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	names, err := commandOutput(ctx, dir, nil, path, "--list")
	if err != nil {
		return err
	}
	files := []oci.File{{Path: "bin", Mode: fs.ModeDir | 0o755}, {Path: "bin/busybox", Mode: 0o755, Data: binary}}
	for name := range strings.FieldsSeq(names) {
		if name != "busybox" {
			files = append(files, oci.File{Path: "bin/" + name, Mode: fs.ModeSymlink | 0o777, Data: []byte("busybox")})
		}
	}
	config := oci.Config{User: "65534:65534", Env: []string{"PATH=/bin"}, Entrypoint: []string{"/bin/sleep", "2147483647"}}
	return writeImage(filepath.Join(dir, "tools.tar"), ToolsImage, oci.Image{Architecture: runtime.GOARCH, Config: config, Files: files})
}

func writeImage(path, name string, image oci.Image) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	_, err = oci.Archive{Name: name, Created: time.Unix(0, 0), Images: []oci.Image{image}, Uncompressed: true}.Write(f)
	return errors.Join(err, f.Close())
}

// ImportWeft puts weft's image with this binary on all nodes, and returns its name. The image trusts no authority.
func (k *Kubernetes) ImportWeft(ctx context.Context, binary string) (string, error) {
	return ImportWeft(ctx, k.box.dir, binary)
}

// ImportWeft is Kubernetes.ImportWeft for the cluster of another process, which has this WorkDir.
func ImportWeft(ctx context.Context, workDir, binary string) (string, error) {
	program, err := os.ReadFile(binary)
	if err != nil {
		return "", err
	}
	version := fmt.Sprintf("%.6x", sha256.Sum256(program))
	dir, err := os.MkdirTemp(workDir, "image-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	name, archive := "localhost/weft:"+version, filepath.Join(dir, "weft.tar")
	if err := writeImage(archive, name, oci.Weft{Architecture: runtime.GOARCH, Version: version, Binary: program}.Image()); err != nil {
		return "", err
	}
	return name, ImportImage(ctx, workDir, archive)
}

// ImportImage puts an archive of localhost/weft on all nodes of the cluster that has this WorkDir. The nodes also know it
// by its digest, as after a pull.
func ImportImage(ctx context.Context, workDir, archive string) error {
	kit, err := fetchKubernetes(ctx)
	if err != nil {
		return err
	}
	sockets, err := filepath.Glob(filepath.Join(workDir, "node*/containerd.sock"))
	for _, socket := range sockets {
		_, failed := commandOutput(ctx, "/", nil, kit.debian+"/usr/bin/ctr", "--address", socket, "--connect-timeout", "5m",
			"--namespace", "k8s.io", "images", "import", "--digests", "--base-name", "localhost/weft", archive)
		err = errors.Join(err, failed)
	}
	return err
}
