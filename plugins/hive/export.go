package hive

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Exporter = (*reader)(nil)

// export describes how HiveServer2 exports the rows. It is the data of the splits until Export replaces them.
type export struct {
	Why string `json:"why"`
	// With is the WITH clause of Select.
	With   string `json:"with,omitempty"`
	Select string `json:"select"`
	// Columns are what Select delivers, with the types that they have in the table.
	Columns []metastore.Column `json:"columns"`
	// Dir is the full location of exportDir.
	Dir       string `json:"dir"`
	IsFromORC bool   `json:"fromOrc,omitempty"`
}

const (
	defaultExportDir = "/tmp"
	exportDirHint    = `name a folder of the cluster in which you may write: "exportDir": "hdfs://nameservice/tmp"`
)

// statement returns the export into a folder. Without the property, Hive 4 changes ten days of October 1582.
func (e *export) statement(folder string) string {
	return e.With + "INSERT OVERWRITE DIRECTORY " + quoteText(folder) +
		" ROW FORMAT SERDE 'org.apache.hadoop.hive.ql.io.orc.OrcSerde' WITH SERDEPROPERTIES ('orc.proleptic.gregorian'='true') STORED AS ORC " + e.Select
}

// oneRow replaces the content of a folder by one small file. A statement without rows would leave it as it is.
var oneRow = &export{Select: "SELECT 1"}

// planExport describes the export. It changes nothing.
func (r *reader) planExport(ctx context.Context, s *hiveserver.Session, why string) (*export, error) {
	rel, err := r.relationOf(ctx, s)
	if err != nil {
		return nil, err
	}
	e, err := r.selection(rel)
	if err != nil {
		return nil, err
	}
	e.Why, e.IsFromORC = why, r.isFullACID
	e.Dir, err = r.exportDir(ctx, s)
	return e, err
}

// exportDir returns the full location of exportDir. A client without HDFS takes the file system of the server.
func (r *reader) exportDir(ctx context.Context, s *hiveserver.Session) (string, error) {
	opener, err := r.opener()
	if err != nil {
		return "", err
	}
	dir := cmp.Or(r.config.ExportDir, defaultExportDir)
	at, err := opener.Resolve(dir)
	if strings.HasPrefix(dir, "/") && (err != nil || at.Scheme == "file") {
		var answer *hiveserver.Result
		if answer, err = s.Query(ctx, "SET fs.defaultFS"); err != nil {
			return "", err
		}
		if len(answer.Rows) != 1 || answer.Rows[0][0] == nil {
			return "", r.fatal(plugins.ReasonConfig, exportDirHint, "HiveServer2 does not tell its file system")
		}
		at, err = opener.Resolve(strings.TrimSuffix(strings.TrimPrefix(*answer.Rows[0][0], "fs.defaultFS="), "/") + dir)
	}
	if err != nil {
		return "", r.fatal(plugins.ReasonConfig, exportDirHint, "exportDir: %w", err)
	}
	if fsys.IsObjectScheme(at.Scheme) {
		return "", r.fatal(plugins.ReasonConfig, exportDirHint, "exportDir %s is on an object store, which cannot hide the rows from other users", at)
	}
	return strings.TrimSuffix(at.String(), "/"), nil
}

// checkExport lets the server compile the SELECT, which also tests the user's privileges.
func (r *reader) checkExport(ctx context.Context, s *hiveserver.Session, why string) (plugins.Finding, error) {
	e, err := r.planExport(ctx, s, why)
	if err == nil {
		_, err = s.Exec(ctx, e.With+e.Select+" LIMIT 0")
	}
	if err == nil {
		err = r.checkExportDir(ctx, e.Dir)
	}
	if err != nil {
		return plugins.Finding{}, err
	}
	return plugins.Finding{Severity: plugins.OK, Key: "table",
		Text: fmt.Sprintf("%s: HiveServer2 %s exports the rows into %s, because %s", r.fullName(), s.Address(), e.Dir, why)}, nil
}

// exportSplits returns the splits that stand for an export.
func exportSplits(e *export, want int) (splits []plugins.Split, _ error) {
	data, err := json.Marshal(splitData{Export: e})
	for i := range max(want, 1) {
		splits = append(splits, plugins.Split{ID: i, Label: "a part of the export", Rows: -1, Data: data})
	}
	return splits, err
}

// Export implements plugins.Exporter.
func (r *reader) Export(ctx context.Context, planned []plugins.Split, record func(string) error) ([]plugins.Split, error) {
	if len(planned) == 0 {
		return planned, nil
	}
	var data splitData
	if err := json.Unmarshal(planned[0].Data, &data); err != nil || data.Export == nil {
		return planned, err
	}
	e := data.Export
	place := e.Dir + "/" + exportName(r.setup.Run)
	if err := record(place); err != nil {
		return nil, err
	}
	r.setup.Log.Info("HiveServer2 exports the rows", "source", r.fullName(), "because", e.Why, "folder", place)
	splits, err := r.exportTo(ctx, e, place, len(planned))
	if err != nil && ctx.Err() == nil {
		_ = r.RemoveExport(ctx, place) // the end of the run and weft clean try again
	}
	return splits, err
}

func (r *reader) exportTo(ctx context.Context, e *export, place string, want int) ([]plugins.Split, error) {
	s, err := r.readingSession(ctx, e.Why)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	version, err := s.Version(ctx)
	if err != nil {
		return nil, err
	}
	// The vectorized parser of text reads some fields otherwise than SELECT * does. Hive 1 lacks it, and refuses this.
	if err := setIfKnown(ctx, s, "hive.vectorized.use.vector.serde.deserialize=false"); err != nil {
		return nil, err
	}
	if err := r.disableResultsCache(ctx, s); err != nil {
		return nil, err
	}
	folder, err := r.exportFolder(ctx, place)
	if err != nil {
		return nil, err
	}
	rows, err := folder.create(ctx, rand.Text())
	if err != nil {
		return nil, err
	}
	isOld := strings.HasPrefix(version, "1.") || strings.HasPrefix(version, "2.") // these have the Julian calendar
	own := layout{Format: format{FileType: orc, ByPosition: true, IsProleptic: !isOld}, Columns: namesOf(e.Columns), Stored: e.Columns,
		Reading: reading{Hive: 4, IsExport: true, IsFromORC: e.IsFromORC}}
	files := &listedPartition{location: rows}
	l := &listing{layouts: []layout{own}, partitions: []*listedPartition{files}}
	fill := func(e *export) error {
		if _, err := s.Exec(ctx, e.statement(rows)); err != nil {
			return fmt.Errorf("export %s: %w", r.subject(), folder.explainRefusal(err))
		}
		err := unreadableExport(r.listFiles(ctx, l))
		if err == nil && files.isMissing {
			err = fmt.Errorf("the export in %s was removed", place)
		}
		return err
	}
	if err := fill(e); err != nil {
		return nil, err
	}
	if files.files.Count == 0 { // there are no rows, or the server has another file system of the same name
		if err := fill(oneRow); err != nil || files.files.Count > 0 {
			return nil, err
		}
		return nil, r.fatal(plugins.ReasonConfig, exportDirHint, "weft does not see the files that HiveServer2 writes into %s", e.Dir)
	}
	if err := folder.lock(ctx); err != nil {
		return nil, err
	}
	splits, err := r.cut(ctx, l, want)
	return splits, unreadableExport(err)
}

// setIfKnown changes a setting of a session. It ignores the refusal of a release that lacks the setting.
func setIfKnown(ctx context.Context, s *hiveserver.Session, setting string) error {
	if _, err := s.Exec(ctx, "SET "+setting); !errors.As(err, new(*hiveserver.Error)) {
		return err
	}
	return nil
}

// disableResultsCache turns off the cache of query results, which is on by default. With it Hive 4 writes the rows of
// some statements, such as joins and unions, into the cache instead of the folder, and reports success.
func (r *reader) disableResultsCache(ctx context.Context, s *hiveserver.Session) error {
	const key = "hive.query.results.cache.enabled"
	_, refusal := s.Exec(ctx, "SET "+key+"=false")
	if !errors.As(refusal, new(*hiveserver.Error)) {
		return refusal
	}
	now, err := s.Query(ctx, "SET "+key) // Hive 1 and 2 refuse the setting because they have no cache
	if err != nil {
		return err
	}
	if len(now.Rows) == 1 && now.Rows[0][0] != nil && strings.EqualFold(*now.Rows[0][0], key+"=true") {
		return r.fatal(plugins.ReasonPermission, "let sessions of HiveServer2 set "+key+", or set it to false on the server",
			"Hive's cache of query results can leave an export empty, and weft may not turn it off: %v", refusal)
	}
	return nil
}

// unreadableExport explains that the files belong to the user of the server. That happens if hive.exec.stagingdir is an
// absolute path, because Hive then makes them outside of the export folder, where they lack its default ACL.
func unreadableExport(err error) error {
	if !errors.Is(err, fs.ErrPermission) {
		return err
	}
	return filesource.Fatal(plugins.ReasonPermission, "read what HiveServer2 has exported", ownFolderHint, err)
}

// Exported implements plugins.Exporter.
func (r *reader) Exported(ctx context.Context, place string) ([]plugins.Leftover, error) {
	folder, err := r.exportFolder(ctx, place)
	if err != nil {
		return nil, err
	}
	usage, err := fsys.Measure(ctx, folder.store, folder.name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if errors.Is(err, fs.ErrPermission) { // the size of the server's own folders is not known
		err = nil
	}
	return []plugins.Leftover{{Path: place, Files: usage.Files, Bytes: usage.Bytes, Changed: usage.Changed}}, err
}

// RemoveExport implements plugins.Exporter. Subfolders that the server has made as another user, it removes itself.
func (r *reader) RemoveExport(ctx context.Context, place string) error {
	folder, err := r.exportFolder(ctx, place)
	if err != nil {
		return err
	}
	if err = folder.remove(ctx); !errors.Is(err, fs.ErrPermission) {
		return err
	}
	shared, err := folder.unlock(ctx)
	if err != nil {
		return err
	}
	s, err := r.session(ctx, "the files of its export belong to Hive")
	if err == nil {
		_, err = s.Exec(ctx, oneRow.statement(shared))
		_ = s.Close() // only the statement counts
		err = folder.explainRefusal(err)
	}
	if err := errors.Join(err, folder.lock(ctx)); err != nil {
		return fmt.Errorf("remove %s: %w", place, err)
	}
	return folder.remove(ctx)
}
