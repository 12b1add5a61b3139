package credstore

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"os"

	"software.sslmate.com/src/go-pkcs12"
)

// maxTruststoreBytes is many times the size of a truststore with all public authorities.
const maxTruststoreBytes = 8 << 20

// TLS returns the settings of a client that trusts the certificates of a truststore without a password. If file is empty,
// the client trusts those of the system.
func TLS(file string) (*tls.Config, error) {
	if file == "" {
		return &tls.Config{}, nil
	}
	text, err := Certificates(file, "")
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(text)
	return &tls.Config{RootCAs: roots}, nil
}

// Certificates returns the certificates of a truststore as PEM. The file is JKS, JCEKS, PKCS12 or PEM. Only PKCS12 encrypts
// certificates, so only it needs the password.
func Certificates(file, password string) ([]byte, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, fmt.Errorf("truststore: %w", err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxTruststoreBytes))
	if err != nil {
		return nil, fmt.Errorf("truststore: %w", err)
	}
	certificates, err := certificatesOf(data, password)
	if err != nil {
		return nil, fmt.Errorf("truststore %s: %w", file, err)
	}
	var text []byte
	for _, der := range certificates { // a pool later skips the old certificates that Java accepts and Go does not
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	}
	return text, nil
}

func certificatesOf(data []byte, password string) (certificates [][]byte, err error) {
	if bytes.HasPrefix(data, magicJKS) || bytes.HasPrefix(data, magicJCEKS) {
		r := &reader{data: data}
		if _, certificates = readEntries(r); r.err != nil {
			return nil, fmt.Errorf("it is damaged: %w", r.err)
		}
		return certificates, nil
	}
	for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
		if block.Type == "CERTIFICATE" {
			certificates = append(certificates, block.Bytes)
		}
	}
	if certificates != nil {
		return certificates, nil
	}
	const convert = `"keytool -list -rfc -keystore FILE" prints any truststore as PEM`
	trusted, err := pkcs12.DecodeTrustStore(data, password)
	if errors.Is(err, pkcs12.ErrIncorrectPassword) {
		return nil, errors.New("it is PKCS12, and its password is wrong or missing; " + convert)
	}
	if err != nil {
		return nil, fmt.Errorf("it is no truststore of JKS, PKCS12 or PEM (%w); %s", err, convert)
	}
	for _, c := range trusted {
		certificates = append(certificates, c.Raw)
	}
	return certificates, nil
}
