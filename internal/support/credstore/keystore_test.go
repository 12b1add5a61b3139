package credstore

import (
	"bytes"
	"encoding/hex"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
)

// The keystores in testdata were written by "hadoop credential create" of Hadoop 3.4.3 on Java 17:
// default.jceks without a password of its own, protected.jceks with HADOOP_CREDSTORE_PASSWORD.
const storePassword = "store-secret"

func file(t testing.TB, name string) []byte {
	t.Helper()
	data, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestKeystoresOfHadoop(t *testing.T) {
	for _, tt := range []struct{ file, password, alias, want string }{
		{"default.jceks", DefaultPassword, "shop.password", "tiger-7"},
		{"default.jceks", DefaultPassword, "shop.Umlaut", "pässwörd-密码"},
		{"protected.jceks", storePassword, "shop.password", "lion-8"},
	} {
		store, err := Open(file(t, tt.file), tt.password)
		if err != nil {
			t.Errorf("%s: %v", tt.file, err)
			continue
		}
		if got, err := store.Secret(tt.alias); got != tt.want || err != nil {
			t.Errorf("%s: %s is %q, %v; want %q", tt.file, tt.alias, got, err, tt.want)
		}
		if _, err := store.Secret("shop"); !errors.Is(err, ErrNoAlias) {
			t.Errorf("%s: an unknown alias gives %v", tt.file, err)
		}
	}
	store, err := Open(file(t, "default.jceks"), DefaultPassword)
	if err != nil {
		t.Fatal(err)
	}
	if got := store.Aliases(); !slices.Equal(got, []string{"shop.password", "shop.umlaut"}) {
		t.Errorf("aliases %q", got)
	}
}

func TestRefusedKeystores(t *testing.T) {
	whole := file(t, "default.jceks")
	changed := bytes.Replace(whole, []byte("shop.umlaut"), []byte("shop.Umlaut"), 1)
	for name, tt := range map[string]struct {
		data     []byte
		password string
		want     string
	}{
		"wrong password": {whole, "None", "password of the keystore is wrong"},
		"changed":        {changed, DefaultPassword, "or the file is damaged"},
		"cut":            {whole[:len(whole)-30], DefaultPassword, "damaged"},
		"too long":       {append(slices.Clone(whole), 0), DefaultPassword, "21 bytes follow the last entry"},
		"empty":          {nil, DefaultPassword, "empty"},
		"PKCS12":         {[]byte{0x30, 0x82, 1, 0x85}, DefaultPassword, "PKCS12"},
		"JKS":            {[]byte{0xfe, 0xed, 0xfe, 0xed}, DefaultPassword, "JKS"},
		"text":           {[]byte("shop.password=tiger"), DefaultPassword, "not a keystore"},
	} {
		if store, err := Open(tt.data, tt.password); err == nil || store != nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: %v, want %q", name, err, tt.want)
		}
	}
	for size := range whole {
		if _, err := Open(whole[:size], DefaultPassword); err == nil {
			t.Errorf("the first %d bytes were accepted", size)
		}
	}
}

// The expected texts come from javax.crypto.Cipher of Java 17. It treats a salt with two equal
// halves in its own way.
func TestDecrypt(t *testing.T) {
	for salt, sealed := range map[[8]byte]string{
		{1, 2, 3, 4, 5, 6, 7, 8}: "02571b827e47afd5",
		{1, 2, 3, 4, 1, 2, 3, 4}: "03c670daa6bc3759",
	} {
		content, err := hex.DecodeString(sealed)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := decrypt(content, "none", salt, 10); string(got) != "weft" || err != nil {
			t.Errorf("salt %v: %q, %v", salt, got, err)
		}
	}
}

// Whatever the file contains, the decoder ends with secrets or an error.
func FuzzOpen(f *testing.F) {
	f.Add(file(f, "default.jceks"))
	f.Add(file(f, "protected.jceks"))
	f.Fuzz(func(t *testing.T, data []byte) {
		body := data[:max(0, len(data)-20)]
		signed := append(slices.Clone(body), digest(body, DefaultPassword)...) // so that changed files are opened, too
		for _, data := range [][]byte{data, signed} {
			store, err := Open(data, DefaultPassword)
			if (store == nil) != (err != nil) {
				t.Fatalf("keystore %v and error %v", store, err)
			}
			if store == nil {
				continue
			}
			if again, err := Open(data, DefaultPassword); err != nil || !slices.Equal(again.Aliases(), store.Aliases()) {
				t.Errorf("opened again: %v", err)
			}
		}
	})
}
