package operation

import (
	"errors"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/weft-hadoop/weft/client/internal/backend"
)

// sudo -E keeps HOME, so a task of a scheduler may run with the home folder of another user. weft then takes the home of the
// account, but only for what it cannot do in the other one.

// leaveClosedHome changes HOME if the account may not look into ~/.weft.
func leaveClosedHome(c *backend.Config) {
	if home := usableHome(c.Home(), unix.X_OK); home != c.Home() {
		c.Environ = append([]string{"HOME=" + home}, c.Environ...)
	}
}

// DefaultStateDir returns ~/.weft, in a home folder that the user can write.
func DefaultStateDir(c *backend.Config) string {
	return filepath.Join(usableHome(c.Home(), unix.W_OK), ".weft")
}

// usableHome returns home, unless that belongs to another user who denies this access.
func usableHome(home string, access uint32) string {
	err := unix.Access(filepath.Join(home, ".weft"), access)
	if errors.Is(err, fs.ErrNotExist) {
		err = unix.Access(home, access)
	}
	if !errors.Is(err, fs.ErrPermission) {
		return home
	}
	if info, err := os.Stat(home); err == nil && int(info.Sys().(*syscall.Stat_t).Uid) == os.Getuid() {
		return home
	}
	if account, err := user.LookupId(strconv.Itoa(os.Getuid())); err == nil {
		return account.HomeDir
	}
	return home
}
