//go:build long

package kubernetes

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/compare"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
)

const root = "../../.."

// buildImage runs scripts/image for this processor, and returns the archive and its hash.
func buildImage(t *testing.T) (string, [32]byte) {
	t.Helper()
	defer testenv.Preparing()()
	archive := filepath.Join(t.TempDir(), "image.tar")
	cmd := exec.CommandContext(t.Context(), "go", "run", "./scripts/image", "-version", "released", "-goarch", runtime.GOARCH, "-out", archive)
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	content, err := os.ReadFile(archive)
	must(t, err)
	return archive, sha256.Sum256(content)
}

// The image of `make image` runs the samples of conf/kubernetes, in a namespace that enforces the restricted Pod Security
// Standard. The client has only the privileges of its Role.
func TestCronJobWithTheReleasedImage(t *testing.T) {
	t.Parallel()
	archive, hash := buildImage(t)
	if _, again := buildImage(t); again != hash {
		t.Error("two builds of the image differ")
	}
	s := newSite(t, sharedCluster(t), siteOptions{})
	must(t, cluster.ImportImage(t.Context(), s.kube.WorkDir(), archive))
	table := s.Table(t, dataset.Bench(), 5000)
	sample, err := os.ReadFile(root + "/conf/kubernetes/cronjob.yaml")
	must(t, err)
	s.kubectl(t, "", "label", "namespace", s.namespace.Name, "pod-security.kubernetes.io/enforce=restricted")
	s.kubectl(t, "", "create", "secret", "generic", "orders", "--from-literal=mysql-password="+cluster.DatabasePassword,
		fmt.Sprintf("--from-literal=aws-credentials=[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n", cluster.StoreAccessKey, cluster.StoreSecretKey))
	s.kubectl(t, strings.NewReplacer(
		"registry.example.com/weft:VERSION", "localhost/weft:released", "https://s3.example.com", s.store.URL, "example-bucket", s.bucket.Name,
		"db.example.com:3306/shop", s.DB.Addr()+"/"+table.Schema, `"username": "weft"`, `"username": "`+cluster.DatabaseUser+`"`, "30 2 * * *", "* * * * *",
	).Replace(string(sample)), "apply", "-f", "-")

	var client string
	must(t, await(t, "the pod of the CronJob", func(ctx context.Context) error {
		pods, err := s.namespace.Pods(ctx, "!weft/role")
		if len(pods) == 0 {
			return errors.Join(err, errors.New("there is none"))
		}
		client = pods[0].Metadata.Name
		return s.kube.Call(ctx, "PATCH", s.namespace.Path("cronjobs/orders"), cluster.Object{"spec": cluster.Object{"suspend": true}}, nil)
	}))
	pod, err := s.namespace.AwaitPod(t.Context(), client, "Succeeded", "Failed")
	if must(t, err); pod.Status.Phase != "Succeeded" {
		t.Fatalf("the client has ended with %+v", pod.Status.ContainerStatuses[0].State.Terminated)
	}
	s.awaitNothingLeft(t)
	python, err := cluster.Python(t.Context(), root+"/test/copy/formats/peers/requirements.txt")
	must(t, err)
	table.Compare(t, compare.Options{Folder: compare.Parquet{Folder: s.folder("orders"), Python: python}, Escape: true, EscapeCRLF: true})
}
