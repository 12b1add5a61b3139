// Image builds weft's container image for amd64 and arm64 as an OCI archive. It needs neither Docker nor a registry. The
// same commit and the same Go give the same bytes. Run it in the root of the repository:
//
//	go run ./scripts/image -version 1.2 -out dist/weft-image.tar
package main

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"golang.org/x/crypto/x509roots/fallback/bundle"

	"github.com/weft-hadoop/weft/scripts/image/oci"
)

type options struct {
	version, out, architectures, certificates string
}

func main() {
	var o options
	flag.StringVar(&o.version, "version", "unknown", "the version of weft, and the tag of the image")
	flag.StringVar(&o.out, "out", "dist/weft-image.tar", "the archive")
	flag.StringVar(&o.architectures, "goarch", "amd64 arm64", "the processors")
	flag.StringVar(&o.certificates, "certificates", "", "a PEM file with further authorities that the image trusts")
	flag.Parse()
	if err := build(o); err != nil {
		fmt.Fprintln(os.Stderr, "image:", err)
		os.Exit(1)
	}
}

// notInTags matches the characters that a tag cannot have.
var notInTags = regexp.MustCompile(`[^\w.-]`)

const certificatesNotice = `
======== /etc/ssl/certs/ca-certificates.crt

The certificates come from Mozilla's NSS, under the Mozilla Public License 2.0 (https://mozilla.org/MPL/2.0/).
`

func build(o options) error {
	certificates, err := authorities(o.certificates)
	if err != nil {
		return err
	}
	archive := oci.Archive{Name: "localhost/weft:" + notInTags.ReplaceAllString(o.version, "-"), Created: commitTime()}
	for goarch := range strings.FieldsSeq(o.architectures) {
		weft := oci.Weft{Architecture: goarch, Version: o.version, Certificates: certificates}
		if weft.Binary, err = compile(goarch, o.version); err != nil {
			return err
		}
		if weft.Notices, err = runGo("", "run", "./scripts/notices", "-platform", "linux/"+goarch, "./cmd/weft"); err != nil {
			return err
		}
		weft.Notices = append(weft.Notices, certificatesNotice...)
		archive.Images = append(archive.Images, weft.Image())
	}
	var tar bytes.Buffer
	digest, err := archive.Write(&tar)
	if err != nil {
		return err
	}
	if err := errors.Join(os.MkdirAll(filepath.Dir(o.out), 0o755), os.WriteFile(o.out, tar.Bytes(), 0o644)); err != nil {
		return err
	}
	fmt.Printf("%s: %s@%s\n", o.out, archive.Name, digest)
	return nil
}

// authorities returns Mozilla's authorities and those of a file, as PEM. It leaves out those that Mozilla trusts only with
// a condition, because PEM cannot say that. It takes only certificates from the file, so that no key gets into the image.
func authorities(file string) ([]byte, error) {
	var all []byte
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			all = append(all, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate})...)
		}
	}
	if file == "" {
		return all, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	block, rest := pem.Decode(text)
	if block == nil {
		return nil, fmt.Errorf("%s has no certificate in the format PEM", file)
	}
	for ; block != nil; block, rest = pem.Decode(rest) {
		if _, err := x509.ParseCertificate(block.Bytes); err != nil {
			return nil, fmt.Errorf("%s has a %s that is no certificate: %w", file, block.Type, err)
		}
		all = append(all, pem.EncodeToMemory(block)...)
	}
	return all, nil
}

// commitTime returns the time of the last commit, or the start of 1970 outside a repository.
func commitTime() time.Time {
	out, _ := exec.Command("git", "log", "-1", "--format=%ct").Output()
	seconds, _ := strconv.ParseInt(strings.TrimSpace(string(out)), 10, 64)
	return time.Unix(seconds, 0)
}

// compile builds weft as `make build` does.
func compile(goarch, version string) ([]byte, error) {
	dir, err := os.MkdirTemp("", "weft-image-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	binary := filepath.Join(dir, "weft")
	if _, err := runGo(goarch, "build", "-trimpath", "-ldflags", "-s -w -X main.version="+version, "-o", binary, "./cmd/weft"); err != nil {
		return nil, err
	}
	return os.ReadFile(binary)
}

// runGo runs the go command for Linux on a processor, or with "" for this machine.
func runGo(goarch string, args ...string) ([]byte, error) {
	cmd := exec.Command("go", args...)
	cmd.Env, cmd.Stderr = append(os.Environ(), "CGO_ENABLED=0", "GOARCH="+goarch), os.Stderr
	if goarch != "" {
		cmd.Env = append(cmd.Env, "GOOS=linux")
	}
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s: %w", strings.Join(args, " "), err)
	}
	return out, nil
}
