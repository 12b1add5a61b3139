package ftp

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/ftp"
	"github.com/weft-hadoop/weft/internal/fsys/remote"
	"github.com/weft-hadoop/weft/internal/fsys/sftp"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// Server has the server and login settings that reader and writer share.
type Server struct {
	Protocol        string         `json:"protocol" weft:"anycase" level.sftp:"advanced" values:"ftp,ftps,sftp" doc:"ftp sends password and rows unencrypted, and ftps uses TLS. With sftp the settings of the plugin sftp apply." doc.sftp:"With ftp or ftps the settings of the plugin ftp apply."`
	Host            string         `json:"host" level:"required" doc:"The name or address of the server."`
	Port            int            `json:"port" range:"0,65535" default.ftp:"21" default.sftp:"22" doc:"The port. With implicitTls the default is 990." doc.sftp:"The port."`
	Username        string         `json:"username" weft:"alias=user" level:"required" doc:"The user. Public FTP servers take \"anonymous\"."`
	Password        plugins.Secret `json:"password" doc:"The user's password. Write ${env:NAME}, file:/path or ${secret:ALIAS} to keep it out of the job file."`
	Timeout         int            `json:"timeout" level:"advanced" range:"1000,86400000" doc:"Milliseconds that the server may be silent."`
	ControlEncoding string         `json:"controlEncoding" level:"advanced" default:"UTF-8" doc:"The character set of file names, such as GBK."`

	ConnectPattern string        `json:"connectPattern" when:"protocol!=sftp" when.sftp:"protocol=ftp,ftps" weft:"anycase" level:"advanced" level.sftp:"hidden" values:"PASV,PORT" doc:"PASV is passive mode. PORT is active mode, in which the server connects to weft. Data connections always go to, or come from, the address of host."`
	ImplicitTLS    bool          `json:"implicitTls" level:"advanced" level.sftp:"hidden" doc:"For ftps: TLS starts before the greeting, not with AUTH TLS. It is always so on port 990."`
	TLS            tlsconfig.TLS `json:"tls" level:"advanced" level.sftp:"hidden" doc:"For ftps: how the server's certificate is checked."`

	PrivateKey     plugins.Secret     `json:"privateKey" level.ftp:"hidden" doc:"The user's key in OpenSSH or PEM format, usually as file:/path. It travels encrypted with the job. A job needs a key or a password."`
	PrivateKeyPath string             `json:"privateKeyPath" when:"protocol=sftp" when.sftp:"protocol!=ftp,ftps" weft:"alias=keyPath" level:"advanced" level.ftp:"hidden" doc:"A file with the key, on every machine of the run."`
	Passphrase     plugins.Secret     `json:"passphrase" when:"protocol=sftp" when.sftp:"protocol!=ftp,ftps" weft:"alias=keyPass" level.ftp:"hidden" doc:"Decrypts the key."`
	HostKey        jobsetting.Strings `json:"hostKey" type:"string or list of strings" level.ftp:"hidden" doc:"The server's fingerprint, SHA256:..., or several. \"any\" turns the check off."`
	KnownHosts     string             `json:"knownHosts" level:"advanced" level.ftp:"hidden" doc:"The file of host keys, if there is no hostKey. Default: ~/.ssh/known_hosts and /etc/ssh/ssh_known_hosts."`

	LegacyAlgorithms bool `json:"legacyAlgorithms" when:"protocol=sftp" when.sftp:"protocol!=ftp,ftps" level:"advanced" level.ftp:"hidden" doc:"Also allows CBC, RC4 and weak key exchanges, if the server has nothing better."`

	dialect  plugins.Dialect
	spoolDir string            // of a writer
	names    encoding.Encoding // nil for UTF-8
}

const (
	defaultTimeoutMillis = 60_000
	maxTimeoutMillis     = 24 * 3600_000
	implicitTLSPort      = 990
)

func newServer(protocol string) Server {
	return Server{Protocol: protocol, Timeout: defaultTimeoutMillis, ConnectPattern: "PASV", dialect: plugins.DialectNative}
}

func (s *Server) validate(f *fault.Findings) {
	s.Host = strings.Trim(s.Host, " []")
	if s.Host == "" || net.ParseIP(s.Host) == nil && strings.ContainsAny(s.Host, ":/@?#% \t\r\n") {
		f.Fail("host", "protocol, port, username and path are settings of their own", "host must be the name or the address of the server")
		s.Host = "invalid" // the paths are checked all the same
	}
	if s.Port < 0 || s.Port > 65535 {
		f.Fail("port", "", "port %d is not between 1 and 65535", s.Port)
	}
	if s.Username == "" {
		f.Fail("username", `public FTP servers take "anonymous"`, "no username")
	}
	if s.dialect != plugins.DialectNative { // their usual 5 s are too short for a server that syncs a large file
		s.Timeout = min(max(s.Timeout, defaultTimeoutMillis), maxTimeoutMillis)
	}
	if s.Timeout < 1000 || s.Timeout > maxTimeoutMillis {
		f.Fail("timeout", "it counts milliseconds", "timeout %d is not between 1000 and %d", s.Timeout, maxTimeoutMillis)
	}
	s.validateNames(f)
	switch s.Protocol = strings.ToLower(strings.TrimSpace(s.Protocol)); s.Protocol {
	case "ftp", "ftps":
		s.validateFTP(f)
	case "sftp":
		s.validateSFTP(f)
	default:
		f.Fail("protocol", "use ftp, ftps or sftp", "protocol %q is unknown", s.Protocol)
		s.Protocol = "ftp"
	}
	if s.Protocol != "ftps" && (s.ImplicitTLS || s.TLS != tlsconfig.TLS{}) {
		f.Fail("protocol", `set protocol to "ftps"`, "protocol %s does not use tls and implicitTls", s.Protocol)
	}
}

func (s *Server) validateNames(f *fault.Findings) {
	names, err := htmlindex.Get(cmp.Or(s.ControlEncoding, "UTF-8"))
	slash := ""
	if err == nil {
		slash, err = names.NewDecoder().String("/")
	}
	if err != nil || slash != "/" {
		f.Fail("controlEncoding", "use a name such as UTF-8, GBK, GB18030 or Big5", "%q is not a character set for file names", s.ControlEncoding)
	} else if names != unicode.UTF8 {
		s.names = names
	}
}

func (s *Server) validateFTP(f *fault.Findings) {
	if s.ConnectPattern = strings.ToUpper(cmp.Or(s.ConnectPattern, "PASV")); s.ConnectPattern != "PASV" && s.ConnectPattern != "PORT" {
		f.Fail("connectPattern", "use PASV or PORT", "connectPattern %q is unknown", s.ConnectPattern)
	}
	if len(s.HostKey) > 0 || s.KnownHosts != "" || !s.PrivateKey.Empty() {
		f.Fail("protocol", `set protocol to "sftp"`, "protocol %s does not use hostKey, knownHosts and privateKey", s.Protocol)
	}
	if s.ImplicitTLS {
		s.Port = cmp.Or(s.Port, implicitTLSPort)
	}
	if s.Port = cmp.Or(s.Port, 21); s.Protocol != "ftps" {
		return
	}
	s.ImplicitTLS = s.ImplicitTLS || s.Port == implicitTLSPort
	s.TLS.Mode = cmp.Or(s.TLS.Mode, tlsconfig.VerifyFull)
	if s.TLS.Mode == tlsconfig.Off || s.TLS.Mode == tlsconfig.Preferred {
		f.Fail("tls.mode", "use verify-full, verify-ca or required", "FTPS always encrypts, so it has no mode %s", s.TLS.Mode)
	}
	*f = append(*f, s.TLS.Validate("tls.mode")...)
}

func (s *Server) validateSFTP(f *fault.Findings) {
	s.Port = cmp.Or(s.Port, 22)
	if strings.Contains(s.PrivateKeyPath, "\n") && s.PrivateKey.Empty() { // it was file:/path, which stands for the content
		s.PrivateKey, s.PrivateKeyPath = plugins.NewSecret(s.PrivateKeyPath), ""
	}
	switch {
	case !s.PrivateKey.Empty() && s.PrivateKeyPath != "":
		f.Fail("privateKeyPath", "remove one of them", "privateKey and privateKeyPath are both set")
	case s.PrivateKey.Empty() && s.PrivateKeyPath == "" && s.Password.Empty():
		f.Fail("password", "", "SFTP needs password or privateKey")
	}
	fingerprint := regexp.MustCompile(`^SHA256:[A-Za-z0-9+/]{43}$`)
	for i, key := range s.HostKey {
		if s.HostKey[i] = strings.TrimSuffix(strings.TrimSpace(key), "="); s.HostKey[i] == sftp.AnyHostKey {
			*f = append(*f, plugins.Finding{Severity: plugins.Warn, Key: "hostKey", Text: "the host key is not checked: another machine could pose as the server"})
		} else if !fingerprint.MatchString(s.HostKey[i]) {
			f.Fail("hostKey", "without hostKey, weft check --connect shows the fingerprint of an unknown server", "hostKey must be SHA256: and 43 characters, as ssh-keygen -l prints it")
		}
	}
}

func (s *Server) address() string { return net.JoinHostPort(s.Host, strconv.Itoa(s.Port)) }

// location checks a path of the job, and returns it with scheme and server.
func (s *Server) location(f *fault.Findings, name string) string {
	if name == "~" || strings.HasPrefix(name, "~/") {
		name = "/" + name
	}
	clean, err := fsys.Clean(name)
	if err != nil {
		f.Fail("path", `give the whole path on the server without "..", such as /data/in, or ~/in for a path in the login folder`, "%v", err)
	} else if strings.ContainsAny(name, "\r\n") {
		f.Fail("path", "", "the path %q has a line end", name)
	}
	return s.Protocol + "://" + s.address() + clean
}

// login returns the login and the connect function of the protocol.
func (s *Server) login() (fsys.Login, fsys.Connect) {
	id := sha256.Sum256(fmt.Appendf(nil, "%+v %q %q", *s, s.PrivateKey.Reveal(), s.Passphrase.Reveal()))
	l := fsys.Login{User: s.Username, Secret: s.Password.Reveal, SpoolDir: s.spoolDir, OptionsID: fmt.Sprintf("%x", id)}
	timeout := time.Duration(s.Timeout) * time.Millisecond
	if s.Protocol == "sftp" {
		l.Options = sftp.Options{KeyFile: s.PrivateKeyPath, Key: s.PrivateKey.Reveal, Passphrase: s.Passphrase.Reveal,
			HostKeys: s.HostKey, KnownHosts: s.KnownHosts, LegacyAlgorithms: s.LegacyAlgorithms, Names: s.names, Timeout: timeout}
		return l, sftp.Connect
	}
	o := ftp.Options{Implicit: s.ImplicitTLS, Active: s.ConnectPattern == "PORT", Names: s.names, Timeout: timeout}
	if s.Protocol == "ftps" {
		o.TLS = s.TLS.Config
	}
	l.Options = o
	return l, ftp.Connect
}

// loggedIn returns a Find whose file systems use the login. They need no Hadoop configuration.
func (s *Server) loggedIn(find fsys.Find) fsys.Find {
	login, _ := s.login()
	return func(fsys.Settings) (*fsys.Opener, error) {
		return find(fsys.Settings{DefaultFS: "file:///", Login: login})
	}
}

// localFiles are the files that every process of a run reads on its own machine.
func (s *Server) localFiles() []string {
	files := []string{s.TLS.CA, s.TLS.Cert, s.TLS.Key}
	if s.Protocol == "sftp" {
		files = []string{s.PrivateKeyPath, s.KnownHosts}
	}
	return slices.DeleteFunc(files, func(name string) bool { return name == "" })
}

// check logs in and says what the server can do. If that succeeds, it checks the files.
func (s *Server) check(ctx context.Context, files plugins.Checker) []plugins.Finding {
	server := s.Protocol + "://" + s.address()
	abilities, err := s.describe(ctx)
	if err != nil {
		return []plugins.Finding{plugins.FindingOf("host", filesource.Classed(server, err))}
	}
	found := []plugins.Finding{{Severity: plugins.OK, Key: "host", Text: fmt.Sprintf("%s as %s: %s", server, s.Username, abilities)}}
	if s.Protocol == "sftp" && len(s.HostKey) == 0 && s.KnownHosts == "" {
		found = append(found, plugins.Finding{Severity: plugins.Note, Key: "hostKey", Hint: "set hostKey, or add the server to /etc/ssh/ssh_known_hosts on all nodes",
			Text: "the host key is in the known_hosts of this machine; with weft submit each container looks into its own"})
	}
	return append(found, files.Check(ctx)...)
}

func (s *Server) describe(ctx context.Context) (string, error) {
	login, connect := s.login()
	login.SpoolDir = ""
	files, err := connect(ctx, s.address(), login)
	if err != nil {
		return "", err
	}
	server := files.(*remote.FS)
	abilities, err := server.Describe(ctx)
	return abilities, errors.Join(err, server.Close())
}
