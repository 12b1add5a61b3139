package oci

import "io/fs"

// Weft is the content of weft's image for one processor.
type Weft struct {
	Architecture string
	Version      string
	Binary       []byte
	Certificates []byte // the trusted authorities, as PEM
	Notices      []byte // the licences
}

// Image returns the image. Its user has a number, because the kubelet cannot check runAsNonRoot for a name.
func (w Weft) Image() Image {
	const folder = fs.ModeDir | 0o755
	return Image{
		Architecture: w.Architecture,
		Config: Config{
			User: "65532:65532", Entrypoint: []string{"/usr/bin/weft"}, WorkingDir: "/tmp",
			Env:    []string{"PATH=/usr/bin", "HOME=/tmp", "USER=weft"},
			Labels: map[string]string{"org.opencontainers.image.title": "weft", "org.opencontainers.image.version": w.Version},
		},
		Files: []File{
			{"etc", folder, nil},
			{"etc/group", 0o644, []byte("root:x:0:\nweft:x:65532:\n")},
			{"etc/passwd", 0o644, []byte("root:x:0:0::/:/sbin/nologin\nweft:x:65532:65532::/tmp:/sbin/nologin\n")},
			{"etc/ssl", folder, nil},
			{"etc/ssl/certs", folder, nil},
			{"etc/ssl/certs/ca-certificates.crt", 0o644, w.Certificates},
			{"tmp", fs.ModeDir | fs.ModeSticky | 0o777, nil},
			{"usr", folder, nil},
			{"usr/bin", folder, nil},
			{"usr/bin/weft", 0o755, w.Binary},
			{"usr/share", folder, nil},
			{"usr/share/doc", folder, nil},
			{"usr/share/doc/weft", folder, nil},
			{"usr/share/doc/weft/NOTICES.txt", 0o644, w.Notices},
		},
	}
}
