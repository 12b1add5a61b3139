package oci

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"
)

const mediaTypes = "application/vnd.oci.image."

// File is a file, a folder or a symbolic link of an image. It belongs to root.
type File struct {
	Path string // without the first slash; a folder comes before its content
	Mode fs.FileMode
	Data []byte // of a link: its target
}

// Config says how a runtime starts an image.
type Config struct {
	User       string            `json:",omitempty"`
	Env        []string          `json:",omitempty"`
	Entrypoint []string          `json:",omitempty"`
	WorkingDir string            `json:",omitempty"`
	Labels     map[string]string `json:",omitempty"`
}

// Image is an image of one layer for one processor, on Linux.
type Image struct {
	Architecture string // as GOARCH
	Config       Config
	Files        []File
}

// Archive holds images for several processors under one name.
type Archive struct {
	Name    string    // with a tag, such as localhost/weft:1.2
	Created time.Time // the time of the images and of all their files
	Images  []Image
	// Uncompressed saves the time for gzip.
	Uncompressed bool
}

// descriptor points to a blob.
type descriptor struct {
	MediaType   string            `json:"mediaType"`
	Digest      string            `json:"digest"`
	Size        int               `json:"size"`
	Platform    map[string]string `json:"platform,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
}

// layout collects the files of an archive, and the first error.
type layout struct {
	files []File
	err   error
}

// Write writes the archive as a tar file. It returns the digest by which a registry will know it.
func (a Archive) Write(w io.Writer) (string, error) {
	l := layout{files: []File{{Path: "blobs", Mode: fs.ModeDir | 0o755}, {Path: "blobs/sha256", Mode: fs.ModeDir | 0o755}}}
	var manifests []descriptor
	for _, image := range a.Images {
		m, err := a.add(&l, image)
		if err != nil {
			return "", fmt.Errorf("image for %s: %w", image.Architecture, err)
		}
		manifests = append(manifests, m)
	}
	all := l.blob("index.v1+json", l.index(manifests...))
	all.Annotations = map[string]string{"io.containerd.image.name": a.Name, "org.opencontainers.image.ref.name": a.Name[strings.LastIndex(a.Name, ":")+1:]}
	l.files = append(l.files, File{"index.json", 0o644, l.index(all)}, File{"oci-layout", 0o644, []byte(`{"imageLayoutVersion":"1.0.0"}`)})
	if l.err != nil {
		return "", l.err
	}
	return all.Digest, writeTar(w, a.Created, l.files)
}

// add stores the layer, the configuration and the manifest of an image.
func (a Archive) add(l *layout, image Image) (descriptor, error) {
	var plain bytes.Buffer
	if err := writeTar(&plain, a.Created, image.Files); err != nil {
		return descriptor{}, err
	}
	kind, stored := "layer.v1.tar", &plain
	if !a.Uncompressed {
		kind, stored = kind+"+gzip", new(bytes.Buffer)
		zip := gzip.NewWriter(stored)
		_, err := zip.Write(plain.Bytes())
		if err = errors.Join(err, zip.Close()); err != nil {
			return descriptor{}, err
		}
	}
	layer := l.blob(kind, stored.Bytes())
	config := l.blob("config.v1+json", l.encode(map[string]any{
		"created": a.Created.UTC(), "os": "linux", "architecture": image.Architecture, "config": image.Config,
		"rootfs": map[string]any{"type": "layers", "diff_ids": []string{digest(plain.Bytes())}},
	}))
	manifest := l.blob("manifest.v1+json", l.encode(map[string]any{
		"schemaVersion": 2, "mediaType": mediaTypes + "manifest.v1+json", "config": config, "layers": []descriptor{layer},
	}))
	manifest.Platform = map[string]string{"os": "linux", "architecture": image.Architecture}
	return manifest, nil
}

func (l *layout) index(manifests ...descriptor) []byte {
	return l.encode(map[string]any{"schemaVersion": 2, "mediaType": mediaTypes + "index.v1+json", "manifests": manifests})
}

func (l *layout) encode(v any) []byte {
	text, err := json.Marshal(v)
	l.err = errors.Join(l.err, err)
	return text
}

func (l *layout) blob(kind string, data []byte) descriptor {
	d := descriptor{MediaType: mediaTypes + kind, Digest: digest(data), Size: len(data)}
	l.files = append(l.files, File{"blobs/" + strings.Replace(d.Digest, ":", "/", 1), 0o644, data})
	return d
}

func digest(data []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(data)) }

func writeTar(w io.Writer, at time.Time, files []File) error {
	out := tar.NewWriter(w)
	for _, f := range files {
		h, data := tar.Header{Typeflag: tar.TypeReg, Name: f.Path, Mode: int64(f.Mode.Perm()), ModTime: at}, f.Data
		switch f.Mode.Type() {
		case fs.ModeDir:
			h.Typeflag, h.Name = tar.TypeDir, f.Path+"/"
		case fs.ModeSymlink:
			h.Typeflag, h.Linkname, data = tar.TypeSymlink, string(f.Data), nil
		}
		if f.Mode&fs.ModeSticky != 0 {
			h.Mode |= 0o1000
		}
		h.Size = int64(len(data))
		if err := out.WriteHeader(&h); err != nil {
			return fmt.Errorf("%s: %w", f.Path, err)
		}
		if _, err := out.Write(data); err != nil {
			return fmt.Errorf("%s: %w", f.Path, err)
		}
	}
	return out.Close()
}
