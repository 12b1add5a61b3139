package hive

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// A version of a table is the set of partitions that have the static values of one sync. Its name has only those values,
// as in dt=2026-03-01. Each job keeps the names of its newest versions in a hidden file of the table's folder, so that no
// run must look at all nights.

var _ plugins.Renewer = (*writer)(nil)

// listedVersions lets a sync continue after two commits that were cut off, or after two days were dropped.
const listedVersions = 3

// listedOtherVersions keeps the list within the limit of its file. It is enough for 100 further series.
const listedOtherVersions = 100 * listedVersions

// versionKeys returns the keys to which the job gives values, and those values.
func (d *definition) versionKeys() (keys []metastore.Column, values []string) {
	for i, value := range d.Static {
		if value != "" {
			keys = append(keys, d.Keys[i])
			values = append(values, value)
		}
	}
	return keys, values
}

func (d *definition) versionName() string { return metastore.Directory(d.versionKeys()) }

// ofVersion returns the definition with the static values of another version; nil if that has other keys.
func (d *definition) ofVersion(name string) *definition {
	if name == d.versionName() {
		return d
	}
	keys, _ := d.versionKeys()
	values := metastore.ValuesOf(name)
	if len(values) != len(keys) || metastore.Directory(keys, values) != name {
		return nil
	}
	other := *d
	other.Static = slices.Clone(d.Static)
	for i, value := range other.Static {
		if value != "" {
			other.Static[i], values = values[0], values[1:]
		}
	}
	return &other
}

// recordScope names the place of a version's record.
func (d *definition) recordScope() string {
	if d.isDynamic() {
		return d.syncScope()
	}
	return d.staticName()
}

// versionNames returns the newest versions of the job's series. A table with only one version needs no list.
func (w *writer) versionNames(ctx context.Context) ([]string, error) {
	if w.planned.versionName() == "" {
		return []string{""}, nil
	}
	names, _, err := w.loadVersionList(ctx)
	return names, err
}

// loadVersionList divides the list of the job. Jobs with the same name may fill other series, such as market=us beside market=cn.
func (w *writer) loadVersionList(ctx context.Context) (ofSeries, ofOthers []string, _ error) {
	var names []string
	text, err := w.folder.LoadVersions(ctx, w.setup.Job)
	if err != nil || json.Unmarshal([]byte(text), &names) != nil { // without a list, the source is read
		return nil, nil, err
	}
	for _, name := range names {
		switch {
		case w.planned.ofVersion(name) == nil:
		case rowsync.AreOfOtherSeries(name, w.planned.versionName()):
			ofOthers = append(ofOthers, name)
		default:
			ofSeries = append(ofSeries, name)
		}
	}
	return ofSeries, ofOthers, nil
}

// planVersion gives the operation with the record its identity, and lists the version before it. A sync without a log does
// that only for a version that gets no partition.
func (w *writer) planVersion(ctx context.Context, plan *filetarget.TablePlan) error {
	hasRows := slices.ContainsFunc(plan.Changes, func(c filetarget.Change) bool { return c.Rows > 0 })
	if w.config.sync == nil || !w.config.Sync.HasLog() && (hasRows || !w.planned.isDynamic()) {
		return nil
	}
	at := slices.IndexFunc(plan.Gather, func(op plugins.Op) bool { return op.Changes != nil })
	plan.Gather[at].Identity = w.identityOf(plan.Digest)
	own := w.planned.versionName()
	if own == "" {
		return nil
	}
	names, others, err := w.loadVersionList(ctx)
	if err != nil {
		return err
	}
	names = slices.Insert(slices.DeleteFunc(names, func(name string) bool { return name == own }), 0, own)
	text, err := json.Marshal(slices.Concat(names[:min(len(names), listedVersions)], others[:min(len(others), listedOtherVersions)]))
	if err != nil {
		return err
	}
	op, err := w.folder.StoreVersionsOp(w.setup.Job, string(text))
	plan.Gather = slices.Insert(plan.Gather, at, op)
	return err
}

// identityOf includes all that decides how the files are read.
func (w *writer) identityOf(files filetarget.FileDigest) string {
	return fmt.Sprintf("%x-%s", uint64(files), w.layoutDigest(w.planned.Columns))
}

func (w *writer) layoutDigest(columns []metastore.Column) string {
	d := w.planned
	settings := fmt.Sprint(columnList(columns, ","), columnList(d.Keys, ","), d.Format, d.Timestamps, d.IsJulian, d.TimeFormats,
		w.config.Parquet, w.config.ORC)
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(settings)))
}

// Versions implements plugins.Renewer. Hive names the files of a transactional table, so they prove nothing.
func (w *writer) Versions(ctx context.Context) (versions []plugins.Version, _ error) {
	if err := w.load(ctx); err != nil || w.planned.IsNew {
		return nil, err
	}
	if w.planned.IsStaged {
		load := func(ctx context.Context) (plugins.SyncRecord, string, error) {
			record, err := w.LoadRecord(ctx)
			return record, "transactional", err
		}
		return []plugins.Version{{Name: w.planned.versionName(), IsOwn: true, Load: load, Swap: w.SwapRecord}}, nil
	}
	names, err := w.versionNames(ctx)
	for _, name := range names {
		versions = append(versions, w.versionOf(name))
	}
	return versions, err
}

func (w *writer) versionOf(name string) plugins.Version {
	d := w.planned.ofVersion(name)
	isWidened := func(ctx context.Context, identity string) (bool, error) { return w.hasSameRows(ctx, d, identity) }
	folder := w.folder.WithRecordOf(d.recordScope())
	load := func(ctx context.Context) (plugins.SyncRecord, string, error) {
		record, err := folder.LoadRecord(ctx)
		if err != nil || record.Text == "" {
			return record, "", err
		}
		files, err := w.digestOf(ctx, d)
		return record, w.identityOf(files), err
	}
	return plugins.Version{Name: name, IsOwn: d == w.planned, Load: load, IsWidened: isWidened, Swap: folder.SwapRecord}
}

// digestOf looks at the files that a query of a version would read.
func (w *writer) digestOf(ctx context.Context, d *definition) (sum filetarget.FileDigest, _ error) {
	var stored map[string]*metastore.Partition
	err := w.withTable(ctx, func(client *metastore.Client, t *metastore.Table) (err error) {
		stored, err = w.findPartitions(ctx, client, t, d.mayLoad)
		return err
	})
	if err != nil {
		return 0, err
	}
	for name, p := range stored {
		files, err := w.folder.DigestOf(ctx, filetarget.Partition{Name: name, Location: p.Storage.Location})
		if err != nil {
			return 0, err
		}
		sum += files
	}
	return sum, nil
}

// RefuseRenewal implements plugins.Renewer.
func (w *writer) RefuseRenewal(key []int) string {
	d := w.planned
	if d.IsStaged {
		return "the table is transactional"
	}
	if err := w.files.CheckRereadable(); err != nil {
		return "its files are ambiguous: " + err.Error()
	}
	for _, i := range key {
		written := d.Written[i]
		column, _ := columnOf(written) // Map has checked it
		switch isText := column.Kind == plugins.KindString || column.Kind == plugins.KindBytes; {
		case slices.Contains(d.Ignored, i):
			return fmt.Sprintf("the table lacks the key column %q", written.Name)
		case isText && (d.Format.FileType == text || indexOf(d.Keys, written.Name) >= 0):
			return fmt.Sprintf("a text file or the name of a partition may change the values of the key column %q", written.Name)
		}
	}
	return ""
}

// ReadVersion implements plugins.Renewer. It decodes the files with the settings of the writer, as a checksum does.
func (w *writer) ReadVersion(ctx context.Context, name string, columns []plugins.Column) (plugins.Reader, error) {
	if err := w.load(ctx); err != nil {
		return nil, err
	}
	keys, values := w.planned.ofVersion(name).versionKeys()
	var conditions []string
	for i, key := range keys {
		conditions = append(conditions, equalsCondition(key.Name, values[i]))
	}
	setup := w.setup
	setup.Columns = nil
	lister := w.newPartitionReader(setup, strings.Join(conditions, " and "))
	record, err := w.folder.WithRecordOf(w.planned.ofVersion(name).recordScope()).LoadRecord(ctx)
	if err != nil {
		return nil, err
	}
	stored := w.storedColumns(record.Text)
	inFiles := slices.DeleteFunc(slices.Clone(columns), func(c plugins.Column) bool { return indexOf(stored, c.Name) < 0 })
	files := w.files
	newFiles := func(context.Context, int) (fileReader, error) {
		return fileReader{files.Rereader(inFiles), inFiles}, nil
	}
	return &versionReader{partReader: partReader{columns: columns, newFiles: newFiles}, lister: lister, listsLate: w.planned.rewritesFiles()}, nil
}

// versionReader reads the files of a version. lister finds and cuts them.
type versionReader struct {
	partReader
	lister *reader
	// listsLate says that the run replaces the files after its plan is made. The version is then one split, which Open lists.
	listsLate bool
}

// unlisted is the data of that split.
const unlisted = `{"unlisted":true}`

// minSplitBytes keeps a small table from getting one more file each night.
const minSplitBytes = 4 << 20

// Splits implements plugins.Splitter.
func (r *versionReader) Splits(ctx context.Context, want int) ([]plugins.Split, error) {
	if r.listsLate {
		return []plugins.Split{{Label: "converted files of " + r.lister.fullName(), Rows: -1, Data: []byte(unlisted)}}, nil
	}
	return r.list(ctx, want)
}

// Open implements plugins.Reader.
func (r *versionReader) Open(ctx context.Context, split plugins.Split, from plugins.Position) error {
	if string(split.Data) != unlisted {
		return r.partReader.Open(ctx, split, from)
	}
	splits, err := r.list(ctx, 1)
	if err != nil {
		return err
	}
	var all splitData
	for _, s := range splits {
		var some splitData
		if err := json.Unmarshal(s.Data, &some); err != nil {
			return err
		}
		all.Keys, all.Layouts = some.Keys, some.Layouts // a rewrite refuses a table with several formats
		all.Parts = append(all.Parts, some.Parts...)
	}
	if split.Data, err = json.Marshal(all); err != nil {
		return err
	}
	return r.partReader.Open(ctx, split, from)
}

func (r *versionReader) list(ctx context.Context, want int) ([]plugins.Split, error) {
	defer r.lister.Close() // it has only read
	l, err := r.lister.list(ctx)
	if err != nil {
		return nil, err
	}
	var bytes int64
	for _, p := range l.partitions {
		bytes += p.files.Bytes
	}
	return r.lister.cut(ctx, l, int(min(int64(want), bytes/minSplitBytes+1)))
}
