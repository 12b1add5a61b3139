package copyjob

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/internal/files/fileurl"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The options of a copy that only files have.

// addSources makes one table of several files, as a pattern does.
func (b *Builder) addSources() error {
	if len(b.MoreSources) == 0 {
		if b.Mode == plugins.LoadReplace && isWholeSeries(b.Source, b.Target) {
			return b.refuseSourceAsTarget()
		}
		return nil
	}
	if err := b.refuseSourceAsTarget(); err != nil {
		return err
	}
	var paths []string
	for _, name := range slices.Concat([]string{b.Source}, b.MoreSources) {
		l, err := location.Find(b.Env, "reader", name, "")
		if err != nil {
			return err
		}
		own, _ := l.Settings["path"].([]string)
		if l.Name != "" || l.Provider.Name != "csv" || len(own) != 1 {
			return l.Refuse("give one source and one target; --table selects several tables", "only paths of files can be several sources")
		}
		if !slices.Equal(partitionsOf(name), partitionsOf(b.Source)) {
			return l.Refuse("put the pattern in quotes, and weft makes columns of these folders",
				"the files are in different folders such as dt=1, whose values would be lost")
		}
		paths = append(paths, own[0])
	}
	b.From.Settings["path"], b.From.Table, b.From.IsFolder = paths, "*", false
	return nil
}

// isWholeSeries reports whether a shell makes exactly these two files of a pattern such as day*.csv, in which * stands for digits.
func isWholeSeries(first, second string) bool {
	digits := regexp.MustCompile(`[0-9]+`)
	pattern := func(path string) string {
		folder, name := filepath.Split(path)
		return folder + digits.ReplaceAllString(name, "*")
	}
	if filepath.Ext(first) == "" || pattern(first) != pattern(second) {
		return false
	}
	matches, _ := filepath.Glob(pattern(first)) // a malformed pattern matches nothing
	return slices.Equal(matches, []string{filepath.Clean(first), filepath.Clean(second)})
}

// partitionsOf returns the parts of a path such as dt=1.
func partitionsOf(path string) []string {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		path = filepath.Dir(path)
	}
	return slices.DeleteFunc(strings.Split(path, "/"), func(part string) bool { return !strings.Contains(part, "=") })
}

// refuseSourceAsTarget refuses a target that the shell may have made of the same pattern as the sources. A pattern
// gives only paths that exist, and either all or none of them end with a slash.
func (b *Builder) refuseSourceAsTarget() error {
	info, err := os.Lstat(b.Target)
	if err != nil || strings.HasSuffix(b.Target, "/") && !strings.HasSuffix(b.Source, "/") {
		return nil
	}
	whole, err := filepath.Abs(b.Target)
	if err != nil {
		return err
	}
	if info.IsDir() {
		whole += "/"
	}
	return apierror.Usage("target", "add the target at the end; or, to write into that path, give it as file://"+whole,
		"%s exists, and may be the last of the sources", b.Target)
}

// setNewFiles makes one table of the files in an inbox.
func (b *Builder) setNewFiles() error {
	s := b.From
	switch {
	case !b.NewFiles:
		return nil
	case !s.Has("allFiles"):
		return apierror.Usage("--new-files", "--incremental finds the new rows of a table", "the source is %s, which has no files", s.Provider.Name)
	case b.Mode == plugins.LoadReplace && len(b.Partition) == 0 || b.Mode == plugins.LoadSync || b.SchemaOnly:
		return apierror.Usage("--new-files", "use it alone, or with --append or --upsert. --replace needs --partition KEY=VALUE", "the target must keep the rows of each file that it has got")
	}
	b.JobSetting["newFiles"] = true
	if s.IsFolder {
		s.IsFolder = false
		s.Table += "*"
	}
	if b.Mode == plugins.LoadUpsert && b.Slots == 0 { // the last file must win a key
		b.Slots = 1
	}
	return nil
}

// mergeFiles lets --merge join the files of a pattern by their column names. Those of a folder are tables, which a rule merges.
func (b *Builder) mergeFiles() {
	if s := b.From; b.Merge && !s.IsFolder && s.Settings["infer"] == true && strings.ContainsAny(s.Table, "*?[") {
		s.SetDefault("missingColumns", "null")
		b.Merge = false
	}
}

func (b *Builder) setEscapeFormulas() error {
	t := b.To
	switch {
	case !b.EscapeFormulas || t.Format == "xlsx": // its texts are never formulas
	case !t.Has("escapeFormulas") || t.Format != "csv" && t.Format != "tsv":
		return apierror.Usage("--escape-formulas", "remove it, or add --format csv", "the target is no CSV or TSV file")
	default:
		t.Settings["escapeFormulas"] = true
	}
	return nil
}

// setFileFlags adds each setting of Files to those of the reader or the writer.
func (b *Builder) setFileFlags() error {
	s, t := b.From, b.To
	readsText := isReadAsText(s)
	for _, key := range slices.Sorted(maps.Keys(b.Files)) {
		setting := key + "=" + b.Files[key]
		isOfLines := key == "fieldDelimiter" || key == "encoding" || key == "header" && s.WorkbookPath() == ""
		switch {
		case key == "fieldDelimiter" && !readsText && b.Files[key] == "whitespace":
			return apierror.Usage("--delimiter", "give the text that weft writes between the fields, such as ' '", "whitespace says how a text file is read, but the source is none")
		case isOfLines && !readsText && (isReadAsText(t) || slices.Contains([]string{"csv", "tsv", "json", "jsonl"}, t.Format)):
			b.Writer = append(slices.Clip(b.Writer), setting)
		case s.Has(key):
			b.Reader = append(slices.Clip(b.Reader), setting)
		default:
			flag, _, _ := strings.Cut(remedy.Reader(key, b.Files[key]).String(), " ")
			return apierror.Usage(flag, "remove it", "it says how a file is read, but the source is %s", s.Provider.Name)
		}
	}
	return nil
}

// isReadAsText reports whether a location is read, and has text files. The target of weft diff is read, too.
func isReadAsText(l *location.Location) bool {
	paths, _ := l.Settings["path"].([]string)
	return l.Settings["infer"] == true && !slices.ContainsFunc(paths, fileurl.IsBinary)
}
