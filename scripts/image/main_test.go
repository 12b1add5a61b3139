package main

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestFurtherAuthorities(t *testing.T) {
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	own := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	for text, refusal := range map[string]string{
		string(own): "",
		string(own) + string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})): "has a PRIVATE KEY",
		string(server.Certificate().Raw): "no certificate in the format PEM",
	} {
		file := filepath.Join(t.TempDir(), "ca.pem")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		all, err := authorities(file)
		switch {
		case refusal != "" && (err == nil || !strings.Contains(err.Error(), refusal)):
			t.Errorf("got %v, want %q", err, refusal)
		case refusal == "" && (!bytes.HasSuffix(all, own) || bytes.Count(all, []byte("BEGIN")) < 100):
			t.Errorf("got %d bytes and %v, want Mozilla's authorities and the one of the file", len(all), err)
		}
	}
}
