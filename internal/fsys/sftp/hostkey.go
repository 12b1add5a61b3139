package sftp

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/remote"
)

// AnyHostKey in Options.HostKeys turns the check off.
const AnyHostKey = "any"

// withoutType removes the algorithms of a key type. It returns nil if there are none to remove.
func withoutType(algorithms []string, keyType string) []string {
	rest := slices.DeleteFunc(slices.Clone(algorithms), func(a string) bool {
		return a == keyType || keyType == ssh.KeyAlgoRSA && strings.HasPrefix(a, "rsa-")
	})
	if len(rest) == len(algorithms) {
		return nil
	}
	return rest
}

// hostKeyError is a host key that the user does not know.
type hostKeyError struct {
	key ssh.PublicKey
	why string
}

func (e *hostKeyError) Error() string {
	return fmt.Sprintf("the server's host key %s (%s) %s: if the server's operator confirms this fingerprint, set hostKey to it",
		ssh.FingerprintSHA256(e.key), e.key.Type(), e.why)
}

func (o Options) checkHostKey(host string, address net.Addr, key ssh.PublicKey) error {
	if slices.Contains(o.HostKeys, AnyHostKey) || slices.Contains(o.HostKeys, ssh.FingerprintSHA256(key)) {
		return nil
	}
	if len(o.HostKeys) > 0 {
		return &hostKeyError{key, "differs from hostKey"}
	}
	check, err := knownhosts.New(o.knownHostsFiles()...)
	if err == nil {
		err = check(host, address, key)
	}
	var unknown *knownhosts.KeyError
	switch {
	case err == nil:
		return nil
	case !errors.As(err, &unknown):
		return remote.Refuse(fsys.ErrLogin, "check the host key: %v", err)
	case len(unknown.Want) > 0:
		return &hostKeyError{key, fmt.Sprintf("differs from the one in %s:%d", unknown.Want[0].Filename, unknown.Want[0].Line)}
	}
	return &hostKeyError{key, "is not in known_hosts"}
}

func (o Options) knownHostsFiles() []string {
	if o.KnownHosts != "" {
		return []string{o.KnownHosts}
	}
	files := []string{"/etc/ssh/ssh_known_hosts"}
	if home, err := os.UserHomeDir(); err == nil {
		files = append(files, filepath.Join(home, ".ssh", "known_hosts"))
	}
	return slices.DeleteFunc(files, func(name string) bool {
		_, err := os.Stat(name)
		return err != nil
	})
}
