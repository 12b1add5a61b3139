package local

import (
	"context"
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/weft-hadoop/weft/internal/fsys"
)

var _ fsys.Labeler = FS{}

// A label is an extended attribute. That stays when a program overwrites the file, so it begins with the size and the time.
const (
	labelAttribute = "user.weft.label"
	maxLabelBytes  = 4 << 10
)

func labelPrefix(name string) (string, error) {
	info, err := os.Stat(name)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%d %d ", info.Size(), info.ModTime().UnixNano()), nil
}

// SetLabel implements fsys.Labeler.
func (FS) SetLabel(ctx context.Context, name, text string) error {
	if err := fsys.CheckCall(ctx, "label", name); err != nil {
		return err
	}
	prefix, err := labelPrefix(name)
	if err == nil {
		err = unix.Setxattr(name, labelAttribute, []byte(prefix+text), 0)
	}
	if err != nil {
		return wrap("label", name, err)
	}
	return nil
}

// Label implements fsys.Labeler.
func (FS) Label(_ context.Context, name string) string {
	data := make([]byte, maxLabelBytes)
	size, err := unix.Getxattr(name, labelAttribute, data)
	if err != nil {
		return ""
	}
	prefix, err := labelPrefix(name)
	text, isCurrent := strings.CutPrefix(string(data[:size]), prefix)
	if err != nil || !isCurrent {
		return ""
	}
	return text
}
