package increment

import (
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A target has many spellings. Under a new one it would get a new position, and all rows again.

// fileOf returns the one name of a target on this machine: the real path of a folder, or of a database file with its table. It
// returns "" for other targets.
func fileOf(w plugins.Writer, t plugins.Target) string {
	for _, r := range plugins.ResourcesOf(w) {
		if r.IsFile {
			return realPath(strings.Join(r.Servers, ",")) + "#" + strings.ToLower(r.Table)
		}
	}
	if folder, isLocal := strings.CutPrefix(t.Name, "file://"); isLocal && writesFolder(w) {
		folder, prefix := filepath.Split(folder)
		return realPath(folder) + "/" + prefix
	}
	return ""
}

// realPath resolves the links in the part of a path that exists.
func realPath(name string) string {
	name, _ = filepath.Abs(name) // without a working folder the run fails anyway
	if resolved, err := filepath.EvalSymlinks(name); err == nil {
		return resolved
	}
	if filepath.Dir(name) == name {
		return name
	}
	return filepath.Join(realPath(filepath.Dir(name)), filepath.Base(name))
}

// useStoredSpelling gives the target the spelling that a position has for the same file. It refuses a table whose name differs from that
// of a position only in case, because the settings of its server decide whether they are one.
func (s *search) useStoredSpelling(ctx context.Context) error {
	target := &s.Stream.Target
	others := slices.DeleteFunc(slices.Clone(s.jobPositions), func(p checkpoint.Position) bool { return p.Stream == nil })
	if slices.ContainsFunc(others, func(p checkpoint.Position) bool {
		return p.Stream.Target.Name == target.Name && sameTargetServer(ctx, p.Stream.Target, *target)
	}) {
		return nil
	}
	for _, p := range others {
		if s.Stream.TargetFile != "" && p.Stream.TargetFile == s.Stream.TargetFile {
			target.Name, target.Servers = p.Stream.Target.Name, p.Stream.Target.Servers
			return nil
		}
	}
	for _, p := range others {
		was := p.Stream.Target
		if p.Stream.SourceKey == s.SourceKey && p.Location != "" && s.Stream.Source.Name == "" && !s.writesFolder &&
			strings.EqualFold(was.Name, target.Name) && sameTargetServer(ctx, was, *target) {
			return s.object(remedy.Hint("spell it as before. If it is another table, give the reader a positionName"),
				"earlier runs have written to %s, which may be the same table as %s: its rows could be moved twice", was.Name, target.Name)
		}
	}
	return nil
}
