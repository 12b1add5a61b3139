package sqlserver

import (
	"cmp"
	"context"
	"crypto/tls"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"

	mssql "github.com/microsoft/go-mssqldb"
	"github.com/microsoft/go-mssqldb/msdsn"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// sessionSetup overrides defaults of the server and the login on which weft depends.
// Checkpoints need the counts of rows, and a refused row must not end the transaction.
const sessionSetup = "SET NOCOUNT OFF; SET XACT_ABORT OFF; SET IMPLICIT_TRANSACTIONS OFF; SET ANSI_WARNINGS ON; SET ARITHABORT ON; SET TEXTSIZE 2147483647"

// packetBytes is the size of TDS packets. Encrypted connections allow at most 16,383.
const packetBytes = 16_000

// oldestVersion is SQL Server 2012, the first that describes the result of a query.
const oldestVersion = 11

// connector connects to one address.
type connector struct {
	target  sqlconn.Target
	login   sqlconn.Login
	options ReadOptions
}

func (o ReadOptions) open(t sqlconn.Target, l sqlconn.Login, _ bool) (*sql.DB, error) {
	return sql.OpenDB(connector{t, l, o}), nil
}

// Driver implements driver.Connector.
func (connector) Driver() driver.Driver { return &mssql.Driver{} }

// Connect implements driver.Connector.
func (c connector) Connect(ctx context.Context) (driver.Conn, error) {
	completeTables()
	config, err := c.config()
	if err != nil {
		return nil, err
	}
	opened, err := c.connect(ctx, config)
	if err != nil && c.login.AllowPlaintext && strings.Contains(err.Error(), noEncryption) { // the words of the driver
		config.Encryption = msdsn.EncryptionDisabled
		return c.connect(ctx, config)
	}
	return opened, err
}

func (c connector) connect(ctx context.Context, config msdsn.Config) (driver.Conn, error) {
	if c.target.IntegratedAuth {
		if err := c.useKerberos(ctx, &config); err != nil {
			return nil, err
		}
	}
	opened := &conn{socket: &socket{host: config.Host, route: c.login.Route}, seventhDigit: c.options.SeventhDigit}
	inner := mssql.NewConnectorConfig(config)
	inner.Dialer = opened.socket
	err := opened.socket.withContext(ctx, func(context.Context) error {
		raw, err := inner.Connect(ctx)
		if err != nil {
			return c.explain(err, opened.socket)
		}
		opened.Conn = raw.(*mssql.Conn)
		return c.prepare(ctx, opened)
	})
	if err != nil {
		opened.socket.close()
		return nil, err
	}
	return opened, nil
}

// explain gives a class to the errors of a login that the driver reports as plain texts.
func (c connector) explain(err error, s *socket) error {
	e := &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Err: err}
	switch text := err.Error(); {
	case errors.As(s.failure(), new(*plugins.Error)): // of the jump host
		return s.failure()
	case strings.Contains(text, "x509:"):
		e.Reason, e.Hint = plugins.ReasonAuth, "give the authority of the server's certificate in tls.ca and its name in hostNameInCertificate, or add trustServerCertificate=true"
	case strings.Contains(text, noEncryption): // the words of the driver
		e.Hint = "give the server a certificate, or use encrypt=false"
	case strings.Contains(text, "protocol version"): // the words of crypto/tls
		e.Hint = "update the server to TLS 1.2, or add sslProtocol=TLSv1"
	case strings.Contains(text, "no instance matching"):
		e.Class, e.Reason = plugins.Transient, plugins.ReasonUnreachable
		e.Hint = "check the name of the instance and that SQL Server Browser answers on UDP port 1434, or give the port"
	case strings.Contains(text, "TLS Handshake failed") && s.failure() != nil:
		e.Class, e.Reason, e.Err = plugins.Transient, plugins.ReasonUnreachable, fmt.Errorf("during the TLS handshake: %w", s.failure())
		e.Hint = "an old server does that if it shares no algorithm with weft: update it, or add sslProtocol=TLSv1; encrypt=disable needs no TLS, but sends the password unencrypted"
	case len(serverErrors(err)) > 0 || s.failure() != nil:
		return err
	default:
		e.Class, e.Reason, e.Hint = plugins.Permanent, plugins.ReasonUnreachable, "is this the port of a SQL Server?"
	}
	return e
}

// noEncryption is what the driver says about a server without TLS.
const noEncryption = "server does not support encryption"

// prepare sets up the session and refuses a server that is too old.
func (c connector) prepare(ctx context.Context, opened *conn) error {
	setup := sessionSetup
	if c.options.WithNoLock {
		setup += "; SET TRANSACTION ISOLATION LEVEL READ UNCOMMITTED"
	}
	if _, err := opened.ExecContext(ctx, setup, nil); err != nil {
		return err
	}
	result, err := opened.QueryContext(ctx, "SELECT "+productVersion, nil)
	if err != nil {
		return err
	}
	defer result.Close()
	row, version := make([]driver.Value, 1), ""
	for err = result.Next(row); err == nil; err = result.Next(row) {
		version = fmt.Sprint(row[0])
	}
	if err != io.EOF {
		return err
	}
	major, _, _ := strings.Cut(version, ".")
	if n, err := strconv.Atoi(major); err == nil && n < oldestVersion {
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: "weft needs SQL Server 2012 (version 11) or later",
			Err: fmt.Errorf("the server has version %s, which is not supported", version)}
	}
	return nil
}

// config returns the settings of the driver.
func (c connector) config() (msdsn.Config, error) {
	p := c.target.Parameters
	host, port, err := net.SplitHostPort(c.login.Address)
	if err != nil {
		return msdsn.Config{}, err
	}
	machine, _ := os.Hostname() // the server only displays it
	config := msdsn.Config{Host: host, Database: c.login.Database, User: c.login.User, Password: c.login.Password.Reveal(),
		AppName: cmp.Or(p["applicationname"], "weft"), Workstation: cmp.Or(p["workstationid"], machine), ReadOnlyIntent: p["applicationintent"] == "readonly",
		Protocols: []string{"tcp"}, PacketSize: packetBytes, DisableRetry: true,
		DialTimeout: c.login.ConnectTimeout * 9 / 10} // a silent SQL Server Browser gets its own message
	if config.Port, err = strconv.ParseUint(port, 10, 16); err != nil {
		config.Port, config.Instance = 0, port
	}
	c.encrypt(&config)
	if !c.target.IntegratedAuth && p["domain"] != "" && !strings.Contains(config.User, `\`) {
		config.User = p["domain"] + `\` + config.User // the driver uses NTLM for such names
	}
	return config, nil
}

func (c connector) encrypt(config *msdsn.Config) {
	p := c.target.Parameters
	switch {
	case c.login.TLS == nil:
		config.Encryption = msdsn.EncryptionDisabled
		return
	case p["encrypt"] == "strict":
		config.Encryption = msdsn.EncryptionStrict
	case c.login.AllowPlaintext && slices.Contains([]string{"false", "optional", "no"}, p["encrypt"]):
		config.Encryption = msdsn.EncryptionOff // only the login, unless the server demands more
	default:
		config.Encryption = msdsn.EncryptionRequired
	}
	security := c.login.TLS.Clone()
	if security.ServerName == config.Host {
		security.ServerName = cmp.Or(p["hostnameincertificate"], config.Host)
	}
	versions := map[string]uint16{"tlsv1": tls.VersionTLS10, "tlsv1.1": tls.VersionTLS11, "tlsv1.3": tls.VersionTLS13}
	security.MinVersion = cmp.Or(versions[p["sslprotocol"]], security.MinVersion)
	security.DynamicRecordSizingDisabled = true // the server wants one record for each packet
	config.TLSConfig, config.HostInCertificateProvided = security, security.ServerName != config.Host
}
