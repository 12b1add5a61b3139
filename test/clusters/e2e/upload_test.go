//go:build long

package e2e

import (
	"encoding/xml"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// bucketCopier is a copier with a bucket, and without Hadoop.
type bucketCopier struct {
	*copier
	bucket *cluster.Bucket
	state  string
}

func newBucketCopier(t *testing.T, p *rig.Program, kind cluster.StoreKind) *bucketCopier {
	t.Helper()
	c := &bucketCopier{copier: newCopier(t, rig.New(t, nil, shared.MariaDB(t), p)), bucket: shared.Bucket(t, kind), state: t.TempDir()}
	c.env = append(c.env, c.bucket.Store.Environ()...)
	return c
}

func (c *bucketCopier) at(key string) string { return "s3://" + c.bucket.Name + "/" + key }

func (c *bucketCopier) weft(t *testing.T, args ...string) rig.Ran {
	t.Helper()
	return c.Run(t, rig.Call{Args: append(args, "--state-dir", c.state), Env: c.env})
}

func (c *bucketCopier) uploads(t *testing.T) []string {
	t.Helper()
	open, err := c.bucket.OpenUploads(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return open
}

func (c *bucketCopier) wantNothingHidden(t *testing.T) {
	t.Helper()
	keys, err := c.bucket.Keys(t.Context(), "")
	hidden := slices.DeleteFunc(keys, func(key string) bool { return !rig.IsLeftover(key) })
	if open := c.uploads(t); err != nil || len(hidden)+len(open) > 0 {
		t.Errorf("the bucket has %v and the uploads %v (%v)", hidden, open, err)
	}
}

func TestCopyIntoAnObjectStore(t *testing.T) {
	t.Parallel()
	for _, kind := range []cluster.StoreKind{cluster.MinIO, cluster.SeaweedFS} {
		t.Run(string(kind), func(t *testing.T) {
			c := newBucketCopier(t, &program, kind)
			orders := c.url + "/orders"
			for _, format := range []string{"parquet", "orc", "csv", "jsonl"} {
				c.weft(t, "copy", orders, c.at(format), "--format", format, "--run-id", format).Want(t, 0)
				c.weft(t, "verify", format).Want(t, 0)
				c.returns(t, c.at(format+"/*"))
			}
			c.weft(t, "copy", orders, c.at("parquet")).Want(t, 1, "--replace")
			c.weft(t, "copy", orders, c.at("parquet"), "--replace", "--dry-run").Want(t, 0, "one after the other", "deleted for good")
			c.weft(t, "copy", orders, c.at("parquet"), "--replace").Want(t, 0)
			c.returns(t, c.at("parquet/*"))

			for range 2 {
				c.weft(t, "copy", orders, c.at("orders.csv.gz"), "--replace").Want(t, 0)
			}
			c.returns(t, c.at("orders.csv.gz"))

			c.weft(t, "copy", c.url, c.at("shop/")).Want(t, 0, "users")
			c.returns(t, c.at("shop/orders/*"))

			c.weft(t, "copy", orders, c.at("again"), "--append", "--run-id", "again").Want(t, 0)
			c.weft(t, "copy", orders, c.at("again"), "--append", "--run-id", "again", "--again", "2").Want(t, 0)
			c.returns(t, c.at("again/*"))

			grow := func(flags ...string) {
				c.weft(t, append([]string{"copy", orders, c.at("growing"), "--incremental", "id"}, flags...)...).Want(t, 0)
			}
			c.shop.Exec(t, "DELETE FROM orders WHERE id > 600")
			grow("--run-id", "day1")
			c.shop.Exec(t, "INSERT INTO orders SELECT seq, CONCAT('r', seq % 2) FROM seq_601_to_800")
			grow("--run-id", "day2")
			c.shop.Exec(t, "INSERT INTO orders SELECT seq, CONCAT('r', seq % 2) FROM seq_801_to_1000")
			grow("--run-id", "day2", "--again", "2")
			c.returns(t, c.at("growing/*"))
			c.wantNothingHidden(t)
		})
	}
}

// Two runs are killed before their commits, and MinIO forgets its list of uploads in a restart.
func TestUploadsOfKilledRuns(t *testing.T) {
	holdable.Lock()
	defer holdable.Unlock()
	c, points := newBucketCopier(t, &holdable.Program, cluster.MinIO), holdable.PointsFor(t)
	killed := func(id string) {
		points.Kill(t, "copy.offer.unit.after", 0)
		c.weft(t, "copy", c.url+"/orders", c.at("out"), "--replace", "--run-id", id).Want(t, -1)
	}
	killed("abandoned")
	abandoned, firstState := c.uploads(t), c.state
	c.state = t.TempDir()
	killed("expired")
	expired := slices.DeleteFunc(c.uploads(t), func(key string) bool { return slices.Contains(abandoned, key) })
	if len(abandoned) == 0 || len(expired) == 0 {
		t.Fatalf("the runs have left %v and %v", abandoned, expired)
	}
	store := c.bucket.Store
	idsOf := func(keys []string) (targets []string) {
		for _, key := range keys {
			var page struct {
				IDs []string `xml:"Upload>UploadId"`
			}
			data, _, err := store.Request(t.Context(), "GET", "/"+c.bucket.Name+"?uploads=&prefix="+url.QueryEscape(key), nil, nil)
			if err != nil || xml.Unmarshal(data, &page) != nil {
				t.Fatalf("%s: %v", data, err)
			}
			for _, id := range page.IDs {
				targets = append(targets, "/"+c.bucket.Name+"/"+key+"?uploadId="+url.QueryEscape(id))
			}
		}
		return targets
	}
	if err := store.Kill(); err != nil {
		t.Fatal(err)
	}
	if err := store.Start(t.Context()); err != nil {
		t.Fatal(err)
	}

	c.Run(t, rig.Call{Args: []string{"clean", "--yes", "-D", "clean.runs=0s", "--state-dir", firstState}, Env: c.env}).Want(t, 0)
	if left, kept := idsOf(abandoned), idsOf(expired); len(left) > 0 || len(kept) != len(expired) {
		t.Fatalf("weft clean has left %v of its run, and %v of the other", left, kept)
	}

	for _, upload := range idsOf(expired) { // as a lifecycle rule does
		if _, _, err := store.Request(t.Context(), "DELETE", upload, nil, nil); err != nil {
			t.Fatal(err)
		}
	}
	if got := c.weft(t, "resume", "expired"); got.Code <= 0 || !strings.Contains(got.Stdout+got.Stderr, "lifecycle rule") {
		t.Fatalf("the resumed run ends with %+v", got)
	}
	c.weft(t, "resume", "expired", "--from-scratch").Want(t, 0)
	c.returns(t, c.at("out/*"))
	c.wantNothingHidden(t)
}
