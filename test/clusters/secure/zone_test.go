//go:build long

package secure

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	weft "github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// zone makes an encryption zone on the strict cluster.
func zone(t testing.TB, dir, owner, key string) string {
	t.Helper()
	h, _ := strict(t)
	if err := h.Zone(t.Context(), dir, owner, key); err != nil {
		t.Fatal(err)
	}
	return dir
}

// Hadoop's own client, behind WebHDFS, reads what weft has encrypted, and the other way round.
func TestZoneFiles(t *testing.T) {
	h, _ := strict(t)
	f := connect(t, siteOf(t, h, "dfs.blocksize", "128k"), keytabOf(h, "bob"))
	var want []byte
	for i := range 30_000 {
		want = fmt.Appendf(want, "line %d\n", i)
	}
	for _, key := range []string{cluster.ZoneKey, cluster.BobsZoneKey} {
		dir := zone(t, "/zone-"+key, "bob", key)
		writeInPieces(t, f, dir+"/ours", want)
		if got, err := h.ReadFile(t.Context(), dir+"/ours"); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: Hadoop reads %d other bytes, %v", key, len(got), err)
		}
		if raw, err := h.ReadFile(t.Context(), "/.reserved/raw"+dir+"/ours"); err != nil || len(raw) != len(want) || bytes.Contains(raw, []byte("\nline 1")) {
			t.Errorf("%s: the %d stored bytes are not the encrypted file, %v", key, len(raw), err)
		}
		if err := h.WriteFile(t.Context(), dir+"/theirs", want); err != nil {
			t.Fatal(err)
		}
		readWithJumps(t, f, dir+"/theirs", want)
		readWithJumps(t, f, dir+"/ours", want)
	}
}

// writeInPieces syncs at places where neither a chunk nor a block of the cipher ends.
func writeInPieces(t *testing.T, f fsys.FS, name string, data []byte) {
	t.Helper()
	w, err := f.Create(t.Context(), name, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	for piece := range slices.Chunk(data, 70_001) {
		_, werr := w.Write(piece)
		err = errors.Join(err, werr, w.Sync())
	}
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
}

func readWithJumps(t *testing.T, f fsys.FS, name string, want []byte) {
	t.Helper()
	r, err := f.Open(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	for _, at := range []int{200_003, 17, len(want) - 1, 0} {
		got := make([]byte, len(want)-at)
		if _, err := r.(io.ReaderAt).ReadAt(got, int64(at)); err != nil || !bytes.Equal(got, want[at:]) {
			t.Errorf("%s: wrong bytes from %d on, %v", name, at, err)
		}
	}
}

// The target is the root of one zone, and the run folder is in another. alice acts for bob, so the run has only tokens.
func TestZoneAsTargetAndStaging(t *testing.T) {
	h, _ := strict(t)
	r := rig.New(t, h.Hadoop, databases.MariaDB(t), &program)
	zone(t, "/user/bob", "bob", cluster.ZoneKey)
	table, target := r.Table(t, dataset.Bench(), 2000), zone(t, "/zone-orders", "bob", cluster.BobsZoneKey)
	file := table.Job(target, 2, rig.Params{"writeMode": "overwrite"}).File(t)
	r.Succeeded(t, r.Run(t, withKeytab(h, "alice", "submit", file, "-o", "json", "--proxy-user", "bob")), target, table.Rows)
	table.Equal(t, r.Folder(target))
	r.Run(t, withKeytab(h, "bob", "run", file)).Want(t, 0)
	table.Equal(t, r.Folder(target))
}

// A job that cannot get the keys of its target is refused before anything changes. Outside of zones it needs no KMS.
func TestZoneRefused(t *testing.T) {
	h, r := strict(t)
	common, bobs := zone(t, "/zone-allowed", "alice", cluster.ZoneKey), zone(t, "/zone-denied", "alice", cluster.BobsZoneKey)
	r.Run(t, withKeytab(h, "alice", "submit", job(bobs+"/ids").File(t))).Want(t, 6, "User [alice] is not authorized", "key.acl.bobs.DECRYPT_EEK")
	untrusting := withKeytab(h, "alice")
	untrusting.Env = []string{"HADOOP_CONF_DIR=" + r.ConfWith(t, hadoopconf.Truststore, write(t, "empty.jks", []byte("\xfe\xed\xfe\xed\x00\x00\x00\x02\x00\x00\x00\x00")))}
	for name, tt := range map[string]struct {
		call rig.Call
		want []string
	}{
		"certificate": {untrusting, []string{"unknown authority", hadoopconf.Truststore}},
		"token":       {rig.Call{Env: []string{login.TokenFile + "=" + tokensWithoutKMS(t, h)}}, []string{"has no kms-dt", h.KMS.URI}},
	} {
		submit := func(target string) rig.Ran {
			return r.Run(t, rig.Call{Args: append([]string{"submit", job(target).File(t), "-o", "json"}, tt.call.Args...), Env: tt.call.Env})
		}
		submit(common+"/ids").Want(t, 6, tt.want...)
		plain := path.Join("/user/alice", "without-"+name, "ids")
		r.Succeeded(t, submit(plain), plain, rows)
	}
	if left := append(r.Names(t, common), r.Names(t, bobs)...); len(left) > 0 {
		t.Errorf("the zones hold %v", left)
	}
}

// Without the key of a file no byte is written, and none is read.
func TestZoneFileWithoutKey(t *testing.T) {
	h, _ := strict(t)
	f, name := connectTo(t, h, "alice"), zone(t, "/zone-no-key", "alice", cluster.BobsZoneKey)+"/f"
	if err := fsys.WriteFileExclusive(t.Context(), f, name, []byte("plain"), 0o600); !errors.Is(err, fs.ErrPermission) {
		t.Errorf("write: %v", err)
	}
	if info, err := f.Stat(t.Context(), name); err != nil || info.Size != 0 {
		t.Errorf("the file has %d bytes, %v", info.Size, err)
	}
	if _, err := f.Open(t.Context(), name); !errors.Is(err, fs.ErrPermission) {
		t.Errorf("open: %v", err)
	}
}

// tokensWithoutKMS is a token file of alice for HDFS and YARN.
func tokensWithoutKMS(t *testing.T, h *cluster.SecureHadoop) string {
	t.Helper()
	c, err := weft.Open(weft.Options{Dir: h.ConfDir(), Env: func(string) (string, bool) { return "", false }, Login: keytabOf(h, "alice")})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	issuers, err := c.Issuers(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	tokens, err := c.DelegationTokens(t.Context(), issuers)
	if err != nil {
		t.Fatal(err)
	}
	return write(t, "tokens", tokens.Credentials().Without(token.KindKMSDelegation).Encode())
}
