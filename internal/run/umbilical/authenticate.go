package umbilical

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
)

// After the TLS handshake and before the first HTTP request both sides prove that
// they know the key of the caller. The ApplicationMaster makes a new certificate at
// each start, and nobody checks it. The proof takes its place. It covers keying
// material that only the two ends of this TLS connection know (RFC 8446 section 7.5,
// RFC 5705), so a third party cannot forward it over another connection.
//
//	caller -> master   version 1 | length of name 1 | name | proof 32
//	master -> caller   version 1 | proof 32
//
//	proof = HMAC-SHA256(key, "weft " role 0 name 0 material)    role "caller" or "master"

const (
	helloVersion  = 1
	proofBytes    = 32
	exporterLabel = "EXPORTER-weft-umbilical"
)

// SecretBytes is the size of the application secret and of every key.
const SecretBytes = 32

// ClientName is the name of `weft submit` and `weft status`. With it they can ask
// for the status of the run and make no other call.
const ClientName = "client"

// ErrNotAuthenticated says that the other side does not know the key or does not
// speak this protocol.
var ErrNotAuthenticated = errors.New("the other side could not prove who it is")

// ContainerKey returns the key of one container. It is part of the credentials of
// that container, which can prove its own identity with it and no other.
func ContainerKey(secret []byte, container string) []byte {
	return derive(secret, "container", container)
}

// ClientKey returns the key of ClientName. Everyone who can read the key file of the
// run can derive it.
func ClientKey(runKey []byte) []byte { return derive(runKey, "client", "") }

// derive returns the HMAC-SHA256 (RFC 2104) of a label and a name.
func derive(secret []byte, label, name string) []byte {
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte("weft " + label + "\x00" + name))
	return mac.Sum(nil)
}

func proof(state tls.ConnectionState, key []byte, role, name string) ([]byte, error) {
	material, err := state.ExportKeyingMaterial(exporterLabel, nil, proofBytes)
	if err != nil {
		return nil, fmt.Errorf("export keying material: %w", err)
	}
	return derive(key, role, name+"\x00"+string(material)), nil
}

// authenticateToMaster sends the proof of the caller and checks that of the
// ApplicationMaster.
func authenticateToMaster(conn io.ReadWriter, state tls.ConnectionState, name string, key []byte) error {
	if len(name) == 0 || len(name) > 255 {
		return fmt.Errorf("authenticate as %q: a name has 1 to 255 bytes", name)
	}
	own, err := proof(state, key, "caller", name)
	if err != nil {
		return err
	}
	hello := append([]byte{helloVersion, byte(len(name))}, name...)
	if _, err := conn.Write(append(hello, own...)); err != nil {
		return fmt.Errorf("authenticate: %w", err)
	}
	var answer [1 + proofBytes]byte
	if _, err := io.ReadFull(conn, answer[:]); err != nil {
		return fmt.Errorf("authenticate: %w (no answer: %w)", ErrNotAuthenticated, err)
	}
	want, err := proof(state, key, "master", name)
	if err != nil {
		return err
	}
	if answer[0] != helloVersion || !hmac.Equal(answer[1:], want) {
		return fmt.Errorf("authenticate the ApplicationMaster: %w", ErrNotAuthenticated)
	}
	return nil
}

// authenticateCaller checks the proof of a caller, sends that of the
// ApplicationMaster, and returns the name of the caller. A caller with a wrong proof
// gets no answer.
func authenticateCaller(conn io.ReadWriter, state tls.ConnectionState, keyOf func(name string) ([]byte, bool)) (string, error) {
	name, given, err := readHello(conn)
	if err != nil {
		return "", err
	}
	key, known := keyOf(name)
	if !known {
		return "", fmt.Errorf("authenticate caller %q: %w", name, ErrNotAuthenticated)
	}
	want, err := proof(state, key, "caller", name)
	if err != nil {
		return "", err
	}
	if !hmac.Equal(given, want) {
		return "", fmt.Errorf("authenticate caller %q: %w", name, ErrNotAuthenticated)
	}
	own, err := proof(state, key, "master", name)
	if err != nil {
		return "", err
	}
	if _, err := conn.Write(append([]byte{helloVersion}, own...)); err != nil {
		return "", fmt.Errorf("authenticate caller %q: %w", name, err)
	}
	return name, nil
}

func readHello(r io.Reader) (name string, given []byte, err error) {
	var head [2]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return "", nil, fmt.Errorf("authenticate a caller: %w", err)
	}
	if head[0] != helloVersion || head[1] == 0 {
		return "", nil, fmt.Errorf("authenticate a caller: %w (version %d, name of %d bytes)", ErrNotAuthenticated, head[0], head[1])
	}
	rest := make([]byte, int(head[1])+proofBytes)
	if _, err := io.ReadFull(r, rest); err != nil {
		return "", nil, fmt.Errorf("authenticate a caller: %w", err)
	}
	return string(rest[:head[1]]), rest[head[1]:], nil
}
