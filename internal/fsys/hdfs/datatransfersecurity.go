package hdfs

import (
	"context"
	"errors"
	"net"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/yarnrpc/dn"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/nn"
	"github.com/weft-hadoop/weft/yarnrpc/sasl"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// maxKeyAge is how long a data encryption key is used before a fresh one is
// fetched; DataNodes know each for hours (dfs.block.access.key.update.interval).
const maxKeyAge = time.Hour

// keys keeps the data encryption key of a file system. Guarded by FS.mu.
type keys struct {
	key     *nn.EncryptionKey
	fetched time.Time
}

// qops translates dfs.data.transfer.protection, a list of what is acceptable,
// best first.
func qops(list string) []sasl.QOP {
	var out []sasl.QOP
	for name := range strings.SplitSeq(strings.ToLower(list), ",") {
		switch strings.TrimSpace(name) {
		case "authentication":
			out = append(out, sasl.QOPAuth)
		case "integrity":
			out = append(out, sasl.QOPInt)
		case "privacy":
			out = append(out, sasl.QOPConf)
		}
	}
	return out
}

// lastPrivilegedPort is the highest port that needs root. A DataNode there needs no SASL.
const lastPrivilegedPort = 1023

// secure runs the handshake of SaslDataTransferClient on a new connection if the cluster requires
// it. It uses the data encryption key, or else the block token.
func (f *FS) secure(ctx context.Context, conn net.Conn, t token.Token) (net.Conn, error) {
	encrypt := strings.EqualFold(f.conf.String("dfs.encrypt.data.transfer", ""), "true")
	d, err := f.serverDefaults(ctx)
	if err != nil {
		return nil, err
	}
	if encrypt || d.EncryptData {
		key, err := f.encryptionKey(ctx)
		if err != nil {
			return nil, err
		}
		secured, err := dn.Secure(conn, dn.Protection{Key: key, Token: t, QOPs: []sasl.QOP{sasl.QOPConf}, NoAES: !f.offersAES()})
		if errors.Is(err, dn.ErrExpiredKey) {
			f.forgetKey()
		}
		return secured, err
	}
	demanded := qops(f.conf.String("dfs.data.transfer.protection", ""))
	addr, ok := conn.RemoteAddr().(*net.TCPAddr)
	privileged := ok && addr.Port <= lastPrivilegedPort
	if len(demanded) == 0 || privileged || !login.Secured(f.conf) {
		return conn, nil
	}
	return dn.Secure(conn, dn.Protection{Token: t, QOPs: demanded, NoAES: !f.offersAES()})
}

// offersAES says whether a DataNode may choose AES for encrypted connections instead of the
// slow ciphers of DIGEST-MD5. It does so if its own site files have the same setting.
func (f *FS) offersAES() bool {
	suites, set := f.conf.Lookup("dfs.encrypt.data.transfer.cipher.suites")
	return !set || strings.Contains(suites, "AES/CTR/NoPadding")
}

// encryptionKey is the current key, nil when the NameNode has none.
func (f *FS) encryptionKey(ctx context.Context) (*nn.EncryptionKey, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Since(f.keys.fetched) < maxKeyAge {
		return f.keys.key, nil
	}
	key, ok, err := f.nn.EncryptionKey(ctx)
	if err != nil {
		return nil, err
	}
	f.keys = keys{fetched: time.Now()}
	if ok {
		f.keys.key = &key
	}
	return f.keys.key, nil
}

func (f *FS) forgetKey() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.keys = keys{}
}

// byName reports whether DataNodes are reached by host name.
func (f *FS) byName() bool {
	return strings.EqualFold(f.conf.String("dfs.client.use.datanode.hostname", ""), "true")
}
