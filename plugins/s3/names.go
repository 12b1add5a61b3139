package s3

import (
	"cmp"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// names says how a tool names the objects that it writes, and which old ones its mode concerns.
type names struct {
	folder, mode string
	// single is the whole name of the only object. Otherwise names have the form <prefix>part-...<extension>.
	single, prefix, extension string
	// The mode concerns the objects whose names begin with scope and end with scopeExtension.
	scope, scopeExtension string
	// emptyObject asks for an object although there are no rows.
	emptyObject bool
}

func (n names) apply(t *filetarget.Settings) {
	t.Prefix, t.Scope, t.ScopeExtension, t.EmptyFile = n.prefix, n.scope, n.scopeExtension, n.emptyObject
	t.Extension, t.OlderExtension = n.extension, n.extension
}

// maxNameBytes leaves room for the run's part of a name.
const maxNameBytes = 200

// split returns the folder and the last part of an object's name. That part is empty if the name ends with a slash.
func (c *WriterConfig) split(f *fault.Findings, object, suffix string) (folder, base string) {
	folder, base = path.Split(c.name(f, "object", object))
	if base != "" && filesource.Hidden(base) {
		f.Fail("object", "do not begin it with . or _", "%q is no name of visible objects", base)
	}
	if strings.ContainsAny(suffix, "/\\:\r\n\x00") || len(base+suffix) > maxNameBytes {
		f.Fail("suffix", "", "%.60q cannot be the last part of a name", base+suffix)
	}
	return path.Clean(folder), base
}

// separated returns the prefix of names. The tools begin a name with the separator if base is empty, which
// would hide the object from Hive, Spark and weft.
func separated(base, separator string) string {
	if base == "" {
		return ""
	}
	return base + separator
}

// nameAsAddax puts the run's part before the extension.
func (c *WriterConfig) nameAsAddax(f *fault.Findings, isTyped bool) names {
	folder, base := c.split(f, c.Object, "")
	extension := path.Ext(base)
	stem, isOld := strings.TrimSuffix(base, extension), c.dialect == plugins.DialectDataX
	if isOld && strings.Contains(folder+stem, ".") {
		f.Fail("object", "write _ for the other dots, or use txtfilewriter or hdfswriter with an s3:// path",
			"Addax cuts the name at its first dot, so it takes %q for the same object as others that begin like it", c.Object)
	}
	if isOld && c.WriteMode == "overwrite" {
		f.Fail("writeMode", `write "truncate" to replace them, or "append"`, "with overwrite, Addax keeps the old objects")
	}
	return names{folder: folder, mode: c.WriteMode, prefix: separated(stem, "_"), extension: extension, scope: stem, scopeExtension: extension, emptyObject: isTyped}
}

// nameAsDataX follows osswriter, which leaves ORC and Parquet to hdfswriter.
func (c *WriterConfig) nameAsDataX(f *fault.Findings, format string) names {
	if c.dialect == plugins.DialectDataX && c.WriteMode == "overwrite" {
		f.Fail("writeMode", `write "truncate" to replace the old objects`, "DataX refuses overwrite")
	}
	if format == "orc" || format == "parquet" {
		dir, base := path.Split(strings.TrimSpace(c.Object))
		folder, base := c.split(f, strings.TrimPrefix(strings.Trim(cmp.Or(c.Path, dir), "/")+"/"+cmp.Or(c.FileName, base), "/"), "")
		prefix := separated(base, "__")
		return names{folder: folder, mode: c.WriteMode, prefix: prefix, scope: prefix, extension: "." + format, emptyObject: format == "parquet"}
	}
	suffix := strings.TrimSpace(c.Suffix)
	folder, base := c.split(f, c.Object, suffix)
	if c.Single {
		if c.WriteMode == "append" {
			f.Fail("writeMode", `write "truncate" or "nonConflict"`, "nothing can be appended to the object of writeSingleObject")
		}
		return c.oneObject(f, folder, base, false)
	}
	if suffix != "" && !strings.HasPrefix(suffix, ".") {
		suffix = "." + suffix
	}
	return names{folder: folder, mode: c.WriteMode, prefix: separated(base, "__"), scope: base, extension: suffix, emptyObject: c.EmptyObject}
}

func (c *WriterConfig) oneObject(f *fault.Findings, folder, name string, emptyObject bool) names {
	if name == "" {
		f.Fail("object", "", "%q names a folder, and the job writes one object", c.Object)
	}
	return names{folder: folder, mode: c.WriteMode, single: name, emptyObject: emptyObject}
}

// nameAsChunJun takes every mode but overwrite for append, as ChunJun does.
func (c *WriterConfig) nameAsChunJun(f *fault.Findings) names {
	if c.WriteMode == "truncate" || c.WriteMode == "nonconflict" {
		f.Fail("writeMode", `write "overwrite" or "append"`, "ChunJun takes %s for append", c.WriteMode)
	}
	suffix := c.Suffix
	if strings.TrimSpace(suffix) == "" {
		suffix = ""
	}
	if !c.Single {
		folder, _ := c.split(f, strings.TrimSuffix(c.Object, "/")+"/", suffix)
		return names{folder: folder, mode: c.WriteMode, extension: suffix, emptyObject: true}
	}
	folder, base := c.split(f, c.Object, suffix)
	if c.WriteMode == "overwrite" {
		return c.oneObject(f, folder, base+suffix, true)
	}
	return names{folder: folder, mode: c.WriteMode, prefix: separated(base, "_"), scope: base, extension: suffix, emptyObject: true}
}
