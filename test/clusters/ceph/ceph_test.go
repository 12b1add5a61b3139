//go:build long

package ceph

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/fsystest"
	"github.com/weft-hadoop/weft/internal/fsys/s3"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

var (
	shared  = cluster.Shared{Own: true} // no other package needs a Ceph, so the pool would keep it in vain
	program = rig.Program{Points: true}
)

func TestMain(m *testing.M) {
	code := shared.Run(m)
	if err := program.Close(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// site is a new bucket, and the environment in which weft uses it.
type site struct {
	*rig.Rig
	t      *testing.T
	bucket *cluster.Bucket
	env    []string
	state  string
}

func newSite(t *testing.T) *site {
	b := shared.Bucket(t, cluster.Ceph)
	return &site{Rig: rig.New(t, nil, nil, &program), t: t, bucket: b, env: b.Store.Environ(), state: t.TempDir()}
}

func (s *site) weft(args ...string) rig.Ran {
	s.t.Helper()
	return s.Run(s.t, rig.Call{Args: append(args, "--state-dir", s.state), Env: s.env})
}

// write copies rows with the columns id and name into a folder of the bucket.
func (s *site) write(folder, rows string, flags ...string) rig.Ran {
	s.t.Helper()
	return s.weft(append([]string{"copy", rig.File(s.t, "in.csv", "id,name\n"+rows), s.bucket.URI(folder), "--format", "csv"}, flags...)...)
}

// wantRows reads a path of the bucket with weft.
func (s *site) wantRows(path string, want ...string) {
	s.t.Helper()
	out := s.t.TempDir() + "/out.csv"
	s.weft("copy", s.bucket.URI(path), out).Want(s.t, 0)
	data, err := os.ReadFile(out)
	must(s.t, err)
	if got := slices.Sorted(slices.Values(strings.Fields(string(data))[1:])); !slices.Equal(got, want) {
		s.t.Errorf("%s has %q; want %q", path, got, want)
	}
}

func (s *site) openUploads() []string {
	s.t.Helper()
	keys, err := s.bucket.OpenUploads(s.t.Context())
	must(s.t, err)
	return keys
}

func TestConformanceOnCeph(t *testing.T) {
	b := shared.Bucket(t, cluster.Ceph)
	open := func(listVersion string) fsys.FS {
		env := func(string) (string, bool) { return "", false }
		conf := hadoopconf.New(env)
		for key, value := range b.Store.HadoopConfig() {
			conf.Set(key, value, "core-site.xml")
		}
		conf.Set("fs.s3a.list.version", listVersion, "core-site.xml")
		opener := fsys.NewOpener("", s3.Connectors(conf, s3.Options{Env: env, RetryFor: 2 * time.Minute}))
		t.Cleanup(func() { opener.Close() })
		f, _, err := opener.Open(t.Context(), b.URI(""))
		must(t, err)
		return f
	}
	fsystest.Run(t, fsystest.Env{FS: open("2"), Other: open("1"), Dir: "/suite", ServerPermissions: true, NoSpace: true, Entries: 20})
}

// Ceph encodes the keys in a listing of uploads, and does not say so.
func TestWriteOverwriteAndReadOnCeph(t *testing.T) {
	s := newSite(t)
	s.state = s.bucket.URI("runs/by=weft")
	for _, folder := range []string{"plain", "t/dt=2026-03-01", "订单 a+b"} {
		s.write(folder, "1,a\n2,b\n").Want(t, 0)
		s.wantRows(folder, "1,a", "2,b")
		s.write(folder, "3,c\n", "--replace").Want(t, 0)
		s.wantRows(folder, "3,c")
	}
	if left := s.openUploads(); len(left) > 0 {
		t.Errorf("open uploads: %q", left)
	}
}

func TestCleanAbortsUploadsWithEncodedKeys(t *testing.T) {
	s := newSite(t)
	program.PointsFor(t).Kill(t, "copy.seal.*.after", 0)
	s.write("t/dt=订单", "1,a\n").Want(t, -1)
	if len(s.openUploads()) == 0 {
		t.Fatal("the killed run has no open upload")
	}
	s.weft("clean", "-D", "clean.runs=1ms", "--yes").Want(t, 0, "removed")
	if left := s.openUploads(); len(left) > 0 {
		t.Errorf("open uploads: %q", left)
	}
}

// Under such a policy, Ceph refuses every key that does not exist.
func TestPolicyForOnePrefixOnCeph(t *testing.T) {
	s := newSite(t)
	policy := fmt.Sprintf(`{"Version": "2012-10-17", "Statement": [
		{"Effect": "Allow", "Principal": %[1]s, "Resource": "%[2]s/team/a/*",
			"Action": ["s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"]},
		{"Effect": "Allow", "Principal": %[1]s, "Resource": "%[2]s", "Action": "s3:ListBucketMultipartUploads"},
		{"Effect": "Allow", "Principal": %[1]s, "Resource": "%[2]s", "Action": "s3:ListBucket", "Condition": {"StringLike": {"s3:prefix": "team/a/*"}}}]}`,
		`{"AWS": ["arn:aws:iam:::user/`+cluster.CephGuest+`"]}`, "arn:aws:s3:::"+s.bucket.Name)
	_, _, err := s.bucket.Store.Request(t.Context(), "PUT", "/"+s.bucket.Name+"?policy=", nil, []byte(policy))
	must(t, err)
	s.env = append(s.env, "AWS_ACCESS_KEY_ID="+cluster.CephGuest, "AWS_SECRET_ACCESS_KEY="+cluster.CephGuestSecret)

	s.write("team/a", "1,a\n").Want(t, 0)
	s.wantRows("team/a", "1,a")
	s.write("team/a/new/dt=1", "2,b\n").Want(t, 0)
	s.write("team/a/new/dt=1", "3,c\n", "--replace").Want(t, 0)
	s.wantRows("team/a/new/dt=1", "3,c")
	s.write("team/b", "4,d\n").Want(t, 6, "allow s3:")

	s.state = s.bucket.URI("team/a/runs")
	s.write("team/a/other", "5,e\n", "--replace").Want(t, 0)
	s.wantRows("team/a/other", "5,e")
}

func TestObjectsWithOddHeaders(t *testing.T) {
	s := newSite(t)
	for name, value := range map[string]string{"X-Amz-Storage-Class": cluster.CephColdClass, "Expires": "0"} {
		_, _, err := s.bucket.Store.Request(t.Context(), "PUT", "/"+s.bucket.Name+"/"+name+"/a.csv", http.Header{name: {value}}, []byte("id,name\n1,a\n"))
		must(t, err)
		if header, err := s.bucket.Head(t.Context(), name+"/a.csv"); err != nil || header.Get(name) != value {
			t.Fatalf("Ceph has not kept %s: %v, %v", name, header, err)
		}
		s.wantRows(name, "1,a")
		s.wantRows(name+"/a.csv", "1,a")
	}
}
