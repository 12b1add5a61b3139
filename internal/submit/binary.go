package submit

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// Only the user reads the program: the NodeManagers fetch it in the user's name.
const (
	folderPerm fs.FileMode = 0o700
	binaryPerm fs.FileMode = 0o700
)

const uploadBufferBytes = 1 << 20

// chooser is the file "weft" if there are programs for several processors. YARN links them into the
// folder of the container, beside it.
const chooser = `#!/bin/sh
machine=$(uname -m)
[ -e "$0-$machine" ] && exec "$0-$machine" "$@"
echo "this node has the processor $machine, and the run has no weft for it: choose other nodes with yarn.nodeLabel" >&2
exit 126
`

// UploadBinary uploads the program in file to <staging>/bin/<sha256>/weft, unless it is
// there already, and returns that place. unique is part of the names of temporary files.
// It must differ between concurrent callers.
func UploadBinary(ctx context.Context, files *fsys.Opener, staging, file, unique string) (fsys.Path, error) {
	return UploadPrograms(ctx, files, staging, map[string]string{"": file}, unique)
}

// UploadPrograms is UploadBinary for the result of FindPrograms. Several programs share one folder,
// as weft-x86_64 and weft-aarch64, and weft is then a script that starts the right one.
func UploadPrograms(ctx context.Context, files *fsys.Opener, staging string, programs map[string]string, unique string) (fsys.Path, error) {
	sum, err := hashPrograms(programs)
	if err != nil {
		return fsys.Path{}, fmt.Errorf("upload program: %w", err)
	}
	root, err := files.Resolve(staging)
	if err != nil {
		return fsys.Path{}, fmt.Errorf("upload program: %w", err)
	}
	target, _, err := files.Open(ctx, staging)
	if err != nil {
		return fsys.Path{}, fmt.Errorf("upload program: %w", err)
	}
	place := root.Join("bin", sum, "weft")
	if _, err := target.Stat(ctx, place.Name); err == nil {
		return place, nil
	}
	if err := uploadAll(ctx, target, programs, place.Name, unique); err != nil {
		return fsys.Path{}, fmt.Errorf("upload program to %s: %w", place, err)
	}
	return place, nil
}

// uploadAll writes the file "to" last, so that it marks a complete folder.
func uploadAll(ctx context.Context, target fsys.FS, programs map[string]string, to, unique string) error {
	if err := fsys.MkdirAll(ctx, target, path.Dir(to), folderPerm); err != nil {
		return err
	}
	for machine, file := range programs {
		source, err := os.Open(file)
		if err != nil {
			return err
		}
		defer source.Close()
		if len(programs) == 1 {
			return upload(ctx, target, source, to, unique)
		}
		if err := upload(ctx, target, source, to+"-"+machine, unique); err != nil {
			return err
		}
	}
	return upload(ctx, target, strings.NewReader(chooser), to, unique)
}

func upload(ctx context.Context, target fsys.FS, source io.Reader, to, unique string) error {
	partial := path.Join(path.Dir(to), ".weft-"+unique)
	if err := copyFile(ctx, target, source, partial); err != nil {
		return errors.Join(err, target.RemoveAll(context.WithoutCancel(ctx), partial))
	}
	err := target.RenameNoReplace(ctx, partial, to)
	if errors.Is(err, fs.ErrExist) {
		// Another process was faster. Its file has the same content.
		return target.Remove(ctx, partial)
	}
	return err
}

func copyFile(ctx context.Context, target fsys.FS, source io.Reader, to string) (err error) {
	file, err := target.Create(ctx, to, binaryPerm)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	_, err = io.CopyBuffer(struct{ io.Writer }{file}, struct{ io.Reader }{source}, make([]byte, uploadBufferBytes))
	return err
}

// hashPrograms returns the SHA-256 of the programs, one after the other.
func hashPrograms(programs map[string]string) (string, error) {
	sum := sha256.New()
	for _, machine := range slices.Sorted(maps.Keys(programs)) {
		file, err := os.Open(programs[machine])
		if err != nil {
			return "", err
		}
		_, err = io.Copy(sum, file)
		if err := errors.Join(err, file.Close()); err != nil {
			return "", err
		}
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}
