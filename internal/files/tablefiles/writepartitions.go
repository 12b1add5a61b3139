package tablefiles

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The setting partition puts the values of some columns into the names of folders, and leaves them out of the files.

const (
	maxPartitions  = 10_000
	maxOpenFiles   = 4
	maxFolderBytes = 255
)

func (c *WriterConfig) validatePartition() (findings []plugins.Finding) {
	bad := func(hint, format string, args ...any) {
		findings = append(findings, fail("partition", hint, format, args...))
	}
	switch {
	case len(c.Partition) == 0:
		return nil
	case c.dialect == plugins.DialectDataX || c.dialect == plugins.DialectFlinkX || c.SqoopNames:
		c.Partition = nil
		return []plugins.Finding{{Severity: plugins.Warn, Key: "partition", Hint: "remove it", Text: "partition has no effect, as in the tool of this job"}}
	case c.SingleFile != "" || c.writesWorkbook():
		bad("name a folder as the target", "a single file or a workbook has no partitions")
	case len(c.FullColumnName) > 0:
		bad("remove one of them", "partition and fullColumnName both choose the columns of the files")
	}
	if err := c.takePart(); err != nil {
		bad("write the fixed values first, as in dt=2026-03-01,region", "%v", err)
		return findings
	}
	for i, key := range c.Partition {
		_, _, isInPath := filesource.Partition(c.Path+"/"+c.FileName+"/", key)
		switch {
		case key == "" || filesource.Hidden(key) || string(filesource.AppendEscaped(nil, []byte(key))) != key:
			bad("rename the column", "%q cannot begin the name of a visible folder", key)
		case isInPath || indexFold(c.Partition, key) < i:
			bad("name it once", "%s would be in the path twice", key)
		}
	}
	return findings
}

// takePart moves the entries KEY=VALUE from Partition into part. They name a subfolder, as if the path ended with them.
func (c *WriterConfig) takePart() error {
	part, others, err := plugins.SplitPartition(c.Partition)
	if err != nil || len(part) == 0 {
		return err
	}
	if !slices.Equal(others, c.Partition[len(part):]) {
		return errors.New("a key with a value follows one without")
	}
	for _, v := range part {
		if _, _, isInPath := filesource.Partition(c.Path+"/"+c.FileName+"/", v.Column); isInPath {
			return fmt.Errorf("%s would be in the path twice", v.Column)
		}
		if filesource.Hidden(v.Column) {
			return fmt.Errorf("%q cannot begin the name of a visible folder", v.Column)
		}
	}
	c.part, c.Partition = part, others
	return nil
}

// partFolder returns the subfolder of the part, with the escapes of Hive.
func (c *WriterConfig) partFolder() string {
	var names []string
	for _, v := range c.part {
		names = append(names, v.Column+"="+string(filesource.AppendEscaped(nil, []byte(v.Value))))
	}
	return strings.Join(names, "/")
}

// refuseOtherLayout refuses keys whose case or order differs from the existing subfolders. The day would get a second one,
// and programs would read both.
func (w *Writer) refuseOtherLayout(ctx context.Context) error {
	part := w.config.part
	for i, v := range part {
		folders, err := w.FoldersAbove(ctx, len(part)-i)
		if err != nil {
			return err
		}
		for _, folder := range folders {
			if key, _, hasValue := strings.Cut(folder, "="); hasValue && key != v.Column && part.Has(key) {
				return filesource.Fatal(plugins.ReasonConfig, "partition the folder", "write the keys in the case and order of the existing subfolders",
					fmt.Errorf("the run would write %s beside %s", plugins.Part{v}, folder))
			}
		}
	}
	return nil
}

// inFolders returns the names of those columns whose values are in the names of folders.
func (c *WriterConfig) inFolders(columns []plugins.Column) []string {
	return slices.DeleteFunc(namesOf(columns), func(name string) bool { return indexFold(c.Partition, name) < 0 && !c.part.Has(name) })
}

// inFiles returns the other columns.
func (c *WriterConfig) inFiles(columns []plugins.Column) []plugins.Column {
	inFolders := c.inFolders(columns)
	return slices.DeleteFunc(slices.Clone(columns), func(column plugins.Column) bool { return slices.Contains(inFolders, column.Name) })
}

// partitionKinds are those whose texts mean the same to all programs.
var partitionKinds = []plugins.Kind{plugins.KindString, plugins.KindInt64, plugins.KindBool, plugins.KindDate}

// partitioner finds the folder of each row.
type partitioner struct {
	keys    []string
	columns []int // of the keys
	// names has each folder that the attempt has used.
	names       map[string]string
	name, value []byte
}

func (c *WriterConfig) newPartitioner(target []plugins.Column) (*partitioner, error) {
	const op = "partition the folder"
	p := &partitioner{keys: c.Partition, names: map[string]string{}}
	for _, key := range c.Partition {
		at := indexFold(namesOf(target), key)
		switch {
		case at < 0:
			return nil, filesource.Fatal(plugins.ReasonSchema, op, "name a column as the target gets it", fmt.Errorf("there is no column %q", key))
		case !slices.Contains(partitionKinds, target[at].Kind):
			return nil, filesource.Fatal(plugins.ReasonSchema, op, remedy.Hint("partition by a computed column, such as %s", remedy.Column.To("day=cast(created as date)")),
				fmt.Errorf("column %q is %s, but a folder takes only texts, integers, booleans and dates", key, target[at].SourceType))
		case len(c.Partition) == len(target):
			return nil, filesource.Fatal(plugins.ReasonSchema, op, "partition by fewer columns", errors.New("no column is left for the files"))
		}
		p.columns = append(p.columns, at)
	}
	return p, nil
}

// Begin implements filetarget.Partitioner.
func (p *partitioner) Begin(*plugins.Batch) {}

// Group implements filetarget.Partitioner.
func (p *partitioner) Group(b *plugins.Batch, row int, refused *plugins.Refusals) (filetarget.Group, error) {
	p.name = p.name[:0]
	for i, key := range p.keys {
		if why := p.appendFolder(key, &b.Columns[p.columns[i]], row); why != "" {
			refused.Add(plugins.RowError{Index: row, Column: key, Code: plugins.RowConversion, Cause: fmt.Sprintf("the partition value %.60q %s", p.value, why)})
			return filetarget.Group{}, nil
		}
	}
	name, isKnown := p.names[string(p.name)]
	if !isKnown {
		name = string(p.name)
		p.names[name] = name
	}
	if len(p.names) > maxPartitions {
		return filetarget.Group{}, filesource.Fatal(plugins.ReasonConfig, "partition the folder", "no row is visible; choose columns with fewer values",
			fmt.Errorf("the rows belong to more than %d partitions", maxPartitions))
	}
	return filetarget.Group{Partition: name}, nil
}

// appendFolder adds one level to the name. It says why if the value can have no folder.
func (p *partitioner) appendFolder(key string, v *plugins.Vector, row int) (why string) {
	if len(p.name) > 0 {
		p.name = append(p.name, '/')
	}
	start := len(p.name)
	p.name = append(append(p.name, key...), '=')
	if v.IsNull(row) {
		p.name = append(p.name, filesource.NullFolder...)
		return ""
	}
	p.value = plugins.AppendText(p.value[:0], v, row, 0)
	p.name = filesource.AppendEscaped(p.name, p.value)
	switch {
	case len(p.name)-start > maxFolderBytes:
		return fmt.Sprintf("needs a folder name of more than %d bytes", maxFolderBytes)
	case !utf8.Valid(p.value):
		return "is not UTF-8"
	case string(p.value) == filesource.NullFolder:
		return "would be read as NULL"
	}
	return ""
}

// partitionRereader adds the values of the folders to the rows of their files.
type partitionRereader struct {
	plugins.Reader
	files            *filesource.Reader
	columns, inFiles []plugins.Column
	vectors          []plugins.Vector
	// sealed has the partition of each file of a unit, by the path at which it was sealed.
	sealed map[string]string
}

// Read implements plugins.Reader.
func (r *partitionRereader) Read(ctx context.Context, b *plugins.Batch) error {
	all := b.Columns
	b.Columns = r.vectors
	b.Reset(r.inFiles)
	err := r.files.Read(ctx, b)
	r.vectors = b.Columns
	b.Columns = all
	if err != nil {
		return err
	}
	next := 0
	for i, c := range r.columns {
		if next < len(r.inFiles) && r.inFiles[next].Name == c.Name {
			all[i], r.vectors[next] = r.vectors[next], all[i]
			next++
		} else if err := r.fill(&all[i], c, b.Rows); err != nil {
			return filesource.Fatal(plugins.ReasonSchema, "read "+r.files.LastFile(), "", err)
		}
	}
	return nil
}

func (r *partitionRereader) fill(v *plugins.Vector, c plugins.Column, rows int) error {
	text, isNull, ok := filesource.Partition(r.pathOf(r.files.LastFile()), c.Name)
	if !ok {
		return fmt.Errorf("no folder gives the value of column %q", c.Name)
	}
	var value plugins.Vector
	value.Reset(c.Kind)
	if isNull {
		value.AppendNull()
	} else if err := plugins.ParseText(&value, []byte(text)); err != nil {
		return err
	}
	v.Reset(c.Kind)
	for range rows {
		v.Append(&value, 0)
	}
	return nil
}

// pathOf returns a path with the partition folders of a file. A sealed file is in none before its commit.
func (r *partitionRereader) pathOf(file string) string {
	if partition, isSealed := r.sealed[file]; isSealed {
		return partition + "/"
	}
	return file
}
