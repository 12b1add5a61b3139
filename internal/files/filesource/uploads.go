package filesource

import (
	"path"
	"strings"
)

// Programs write a file under a temporary name, and rename it when it is complete: WinSCP
// (.filepart), hdfs dfs -put (._COPYING_), Flume (.tmp), browsers and many scripts.
var uploadEndings = []string{".filepart", ".part", ".partial", ".tmp", ".temp", "._copying_", ".crdownload", ".download",
	".uploading", ".writing", ".inprogress", ".in-progress", ".incomplete"}

// These beginnings are those of ProFTPD's HiddenStores, Pure-FTPd, lftp, NFS and Microsoft Office.
var uploadBeginnings = []string{".in.", ".pureftpd-upload.", ".nfs", "~$"}

// isUpload reports whether a file that a pattern selects is still being written, as its name says.
// A pattern that spells the temporary part of the name asks for such files.
func isUpload(pattern, name string) bool {
	asked, base := strings.ToLower(path.Base(pattern)), strings.ToLower(path.Base(name))
	if pattern == name {
		return false
	}
	for _, ending := range uploadEndings {
		if strings.HasSuffix(base, ending) {
			return !strings.HasSuffix(asked, ending) || strings.HasPrefix(name, pattern+"/")
		}
	}
	for _, beginning := range uploadBeginnings {
		if strings.HasPrefix(base, beginning) {
			return !strings.HasPrefix(asked, beginning)
		}
	}
	return isRsyncName(base) && !strings.HasPrefix(asked, ".")
}

// isRsyncName reports whether a name is that of rsync for a file on its way: .a.csv.Xk3P9q
func isRsyncName(name string) bool {
	const randomLetters = 6
	ending := path.Ext(name)
	return strings.HasPrefix(name, ".") && len(ending) == 1+randomLetters && len(name) > len(ending)+1
}
