package credstore

import (
	"bytes"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/binary"
	"encoding/pem"
	"math/big"
	"strings"
	"testing"
)

// truststores returns one certificate as DER, as JKS and as PEM. test/clusters/secure reads a truststore that keytool wrote.
func truststores(t testing.TB) (der, jks, text []byte) {
	t.Helper()
	key, template := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), &x509.Certificate{SerialNumber: big.NewInt(1)}
	der, err := x509.CreateCertificate(nil, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	// magic, version, one entry; its kind, alias, time and type
	jks = []byte("\xfe\xed\xfe\xed\x00\x00\x00\x02\x00\x00\x00\x01" + "\x00\x00\x00\x02\x00\x02ca12345678\x00\x05X.509")
	jks = append(binary.BigEndian.AppendUint32(jks, uint32(len(der))), der...)
	return der, jks, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

func TestTruststore(t *testing.T) {
	want, jks, text := truststores(t)
	for name, data := range map[string][]byte{"JKS": jks, "PEM": append([]byte("Alias name: ca\n\n"), text...)} {
		if got, err := certificatesOf(data, ""); err != nil || len(got) != 1 || !bytes.Equal(got[0], want) {
			t.Errorf("%s has other certificates, %v", name, err)
		}
	}
	for problem, data := range map[string][]byte{"damaged": jks[:len(jks)-1], "keytool -list": {0x30, 0x82}} {
		if _, err := certificatesOf(data, ""); err == nil || !strings.Contains(err.Error(), problem) {
			t.Errorf("got %v, want %q", err, problem)
		}
	}
}

func FuzzTruststore(f *testing.F) {
	_, jks, text := truststores(f)
	f.Add(jks)
	f.Add(text)
	f.Fuzz(func(t *testing.T, data []byte) {
		if certificates, err := certificatesOf(data, ""); err != nil && certificates != nil {
			t.Error("certificates of a damaged file")
		}
	})
}
