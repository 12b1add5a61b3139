package hive

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// The rows of a partition are those of all visible files below its location, unless that is a pattern or has ACID folders.

// isPattern says that Hive takes a location for a pattern, and reads the folders that match it.
func isPattern(location string) bool {
	at, err := fsys.Parse(location)
	return err == nil && strings.ContainsAny(at.Name, "*?[{")
}

func patternProblem(location string) string {
	return "Hive takes the location " + location + " for a pattern, which is not supported"
}

// patternHint is for the writer. An INSERT of Hive would not help.
const patternHint = "give it a location without * ? [ {: ALTER TABLE ... SET LOCATION"

var acidFolder = lazyregexp.New(`^(base|delta|delete_delta)_\d`)

// refuseACIDFolders refuses ORC files in the folders of a transactional table, which a table that is not
// transactional may point to. Hive then shows some of the rows, or none.
func (w *warehouse) refuseACIDFolders(f format, location string, subfolders []string) error {
	at := slices.IndexFunc(subfolders, acidFolder().MatchString)
	if f.FileType != orc || at < 0 {
		return nil
	}
	return w.fatal(plugins.ReasonConfig, "let Hive copy the transactional table that the folder belongs to into a plain table, and use that",
		"%s has the folder %s of a transactional (ACID) table, whose files may hold deleted and replaced rows", location, subfolders[at])
}

// checkKeptFolders refuses to add files where Hive would not show them.
func (w *writer) checkKeptFolders(changes ...filetarget.Change) error {
	for _, c := range changes {
		if err := w.refuseACIDFolders(w.planned.Format, c.Location, c.KeptFolders); err != nil && c.IsLoaded {
			return err
		}
	}
	return nil
}

// sameLocation compares two folders.
func sameLocation(a, b string) bool {
	p, errP := fsys.Parse(a)
	q, errQ := fsys.Parse(b)
	return errP == nil && errQ == nil && p.Scheme == q.Scheme && p.Name == q.Name && filetarget.SameServer(p.Authority, q.Authority)
}

// pathOf returns a location without its file system.
func pathOf(location string) string {
	if at, err := fsys.Parse(location); err == nil {
		return at.Name
	}
	return location
}

// resolve returns a location with its file system.
func (w *writer) resolve(location string) (string, error) {
	opener, err := w.opener()
	if err != nil {
		return "", err
	}
	at, err := opener.Resolve(location)
	if err != nil {
		return "", filesource.Fatal(plugins.ReasonConfig, "location of "+w.fullName(), "", err)
	}
	return at.String(), nil
}
