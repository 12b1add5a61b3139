//go:build long

package ftp

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
)

func TestSSHAlgorithms(t *testing.T) {
	s := newSite(t, cluster.OpenSSH)
	dsa := filepath.Join(s.dir, "..", "host-dsa")
	must(t, exec.Command("ssh-keygen", "-q", "-N", "", "-t", "dsa", "-f", dsa).Run())
	if os.Geteuid() == 0 {
		must(t, exec.Command("chown", "--reference", s.dir, dsa).Run())
	}
	for _, lines := range []string{
		"KexAlgorithms diffie-hellman-group-exchange-sha256",
		"KexAlgorithms diffie-hellman-group16-sha512",
		"KexAlgorithms curve25519-sha256@libssh.org",
		"KexAlgorithms diffie-hellman-group14-sha1\nCiphers aes128-ctr\nMACs hmac-sha1-96",
	} {
		t.Log(lines)
		s.reconfigure(cluster.FileServerOptions{Lines: lines})
		s.wantLogin(nil)
	}
	for _, lines := range []string{
		"KexAlgorithms diffie-hellman-group1-sha1",
		"KexAlgorithms diffie-hellman-group-exchange-sha1",
		"Ciphers aes128-cbc",
		"Ciphers 3des-cbc",
	} {
		t.Log(lines)
		s.reconfigure(cluster.FileServerOptions{Lines: lines})
		s.wantFailure(s.reader(params{"hostKey": "any"}), plugins.ReasonConfig, `set "legacyAlgorithms": true`)
		s.wantLogin(params{"hostKey": "any", "legacyAlgorithms": true})
	}
	s.reconfigure(cluster.FileServerOptions{Lines: "HostKey " + dsa + "\nHostKeyAlgorithms ssh-dss"})
	for _, legacy := range []bool{false, true} {
		s.wantFailure(s.reader(params{"hostKey": "any", "legacyAlgorithms": legacy}), plugins.ReasonConfig, "only a DSA host key")
	}
	s.reconfigure(cluster.FileServerOptions{Lines: "Ciphers aes256-cbc"})
	s.wantFailure(s.reader(nil), plugins.ReasonConfig, "operator must allow")
}

// behindFirewall returns the setting of a relay for control connections. It replaces each reply
// with a code by another, and counts them.
func (s *site) behindFirewall(code, reply string) (params, *atomic.Int32) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(s.t, err)
	s.t.Cleanup(func() { listener.Close() })
	var replaced atomic.Int32
	relay := func(client net.Conn) {
		defer client.Close()
		server, err := net.Dial("tcp", s.Addr())
		if err != nil {
			return
		}
		go func() {
			defer server.Close()
			io.Copy(server, client)
		}()
		for lines := bufio.NewScanner(server); lines.Scan(); {
			line := lines.Text()
			if strings.HasPrefix(line, code) {
				line = reply
				replaced.Add(1)
			}
			fmt.Fprint(client, line, "\r\n")
		}
	}
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go relay(client)
		}
	}()
	return params{"port": listener.Addr().(*net.TCPAddr).Port}, &replaced
}

func TestPassiveModeFindsTheCommandThatWorks(t *testing.T) {
	s := newSite(t, cluster.Vsftpd)
	s.put("a", "x\n")
	closed := s.Port + 1 // reserved for this server, and unused
	for _, tt := range []struct {
		code, reply string
		tries       int32
	}{
		{"229", fmt.Sprintf("229 (|||%d|)", closed), 0},
		{"227", fmt.Sprintf("227 (127,0,0,1,%d,%d)", closed>>8, closed&0xff), 1},
		{"227", "227 no port", 1},
		{"227", "502 use EPSV", 1},
	} {
		settings, replaced := s.behindFirewall(tt.code, tt.reply)
		files := s.files(settings)
		for range 3 {
			if list, err := files.List(t.Context(), s.dir); err != nil || len(list) != 1 {
				t.Errorf("%s: listed %v, %v", tt.reply, list, err)
			}
		}
		if got := replaced.Load(); got != tt.tries {
			t.Errorf("%s: the command was sent %d times, want %d", tt.reply, got, tt.tries)
		}
	}
}
