package plan

import (
	"path"
	"path/filepath"
	"strings"
)

// writtenFolder finds the files in the folder of a writer, also behind a link to a local folder. Two names of one host
// prove nothing, because each account of a file server may have its own root.
type writtenFolder struct {
	prefix      string
	realFolders map[string]string // a source may have millions of files, so each folder is resolved once
}

// newWrittenFolder takes the answer of plugins.TargetInfo.Folder.
func newWrittenFolder(prefix string) writtenFolder {
	return writtenFolder{prefix: prefix, realFolders: map[string]string{}}
}

func (w writtenFolder) has(location string) bool {
	return strings.HasPrefix(location, w.prefix) || strings.HasPrefix(w.resolve(location), w.resolve(w.prefix))
}

// resolve replaces the links in the folder of a local file.
func (w writtenFolder) resolve(location string) string {
	name, isLocal := strings.CutPrefix(location, "file://")
	if !isLocal {
		return location
	}
	folder, file := path.Split(name)
	if _, isKnown := w.realFolders[folder]; !isKnown {
		resolved, err := filepath.EvalSymlinks(folder)
		if err != nil { // the run may create it
			resolved = folder
		}
		w.realFolders[folder] = strings.TrimSuffix(resolved, "/")
	}
	return "file://" + w.realFolders[folder] + "/" + file
}
