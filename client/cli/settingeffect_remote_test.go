//go:build long

package cli

import (
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

var ftpChanges = changes{
	"columnDelimiter": `"columnDelimiter": ";"`, "markerSuffix": `"markerSuffix": ".ok"`, "markerFile": `"markerFile": "done"`,
	"nullIsReplacedWithValue": `"nullIsReplacedWithValue": "7"`, "listHiddenFiles": `"listHiddenFiles": false`,
	"suffix": `"suffix": ".dat"`, "ftpFileName": `"ftpFileName": "one.txt"`,
}

func TestEachSettingOfFTPActsOrIsReported(t *testing.T) {
	t.Parallel()
	l := localJobs{t, t.TempDir()}
	server, err := cluster.StartFileServer(t.Context(), cluster.Vsftpd)
	failOn(t, err)
	t.Cleanup(func() { failOn(t, server.Close()) })
	ftp := func(path, settings string) string {
		return side("ftp", fmt.Sprintf(`"host": %q, "port": %d, "username": %q, "password": %q, "path": %q, %s`,
			server.Host, server.Port, server.User, server.Password, path, settings))
	}

	in, err := server.NewFolder()
	failOn(t, err)
	failOn(t, os.CopyFS(in, os.DirFS(readerSamples(t))))
	for _, mode := range append([]readerMode{
		{"rows.txt", `"fileType": "text", ` + delimitedColumns("string"), changes{"csvReaderConfig": `"csvReaderConfig": {"delimiter": ";"}`}},
		{"rows.jsonl", `"fileType": "json", "column": ` + typedColumns, nil},
	}, csvModes...) {
		changeEach(t, "ftp", "reader", mode.settings, readerChanges.and(ftpChanges).and(mode.changes), func(settings string) (string, ran) {
			return l.resultOf(ftp(in+"/"+mode.file, settings), "hdfs", `"rowFormat": "json"`)
		})
	}

	reader := typedReader(t)
	for _, mode := range []string{`"writeMode": "append"`, `"fileType": "text"`, `"fileType": "text", "onDelimiter": "replace"`,
		`"singleFile": "old", "writeMode": "overwrite"`, `"fileType": "json"`, `"fileType": "orc"`, `"fileType": "parquet"`} {
		changeEach(t, "ftp", "writer", mode, writerChanges.and(ftpChanges), func(settings string) (string, ran) {
			out, err := server.NewFolder()
			failOn(t, err)
			write(t, out+"/old", "")
			got := l.run(reader, ftp(out, settings))
			return filesBelow(t, out), got
		})
	}
}

// bucketJobs runs jobs of the plugins s3 and oss.
type bucketJobs struct {
	localJobs
	bucket *cluster.Bucket
}

func (b bucketJobs) side(plugin, object, settings string) string {
	if plugin == "s3" {
		settings += `, "region": "us-east-1"`
	}
	return side(plugin, fmt.Sprintf(`"endpoint": %q, "bucket": %q, "accessId": %q, "accessKey": %q, "object": %q, %s`,
		b.bucket.Store.URL, b.bucket.Name, cluster.StoreAccessKey, cluster.StoreSecretKey, object, settings))
}

func (b bucketJobs) run(reader, writer string) ran {
	file := jobFile(b.t, `{"weft": 1, "job": {"setting": {"errorLimit": {"record": 9}}, "content": [{"reader": `+reader+`, "writer": `+writer+`}]}}`)
	return weft(b.t, b.bucket.Store.Environ(), "run", file, "--state-dir", b.t.TempDir())
}

// takeObjects returns the names, encryptions and contents of all objects, and deletes them.
func (b bucketJobs) takeObjects() (objects string) {
	ctx := b.t.Context()
	keys, err := b.bucket.Keys(ctx, "")
	failOn(b.t, err)
	for _, key := range keys {
		content, err := b.bucket.Get(ctx, key)
		failOn(b.t, err)
		head, err := b.bucket.Head(ctx, key)
		failOn(b.t, err)
		failOn(b.t, b.bucket.Delete(ctx, key))
		if !strings.Contains(key, ".weft-") {
			objects += fmt.Sprintf("%s %s %q\n", runPartOfName.ReplaceAllString(key, ""), head.Get("X-Amz-Server-Side-Encryption"), content)
		}
	}
	return objects
}

func TestEachSettingOfObjectReadersActsOrIsReported(t *testing.T) {
	t.Parallel()
	b := bucketJobs{localJobs{t, t.TempDir()}, servers.Bucket(t, cluster.MinIO)}
	dir := readerSamples(t)
	failOn(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		return b.bucket.Put(t.Context(), name, []byte(readText(t, dir+"/"+name)))
	}))
	all := readerChanges.and(changes{"fileFormat": moot, "path": `"path": "none"`, "nullFormat": `"nullFormat": "é"`, "successOnNoObject": `"successOnNoObject": true`})
	text := readerMode{"rows.txt", delimitedColumns("string"), changes{"successOnNoObject": moot}} // the object exists
	for plugin, modes := range map[string][]readerMode{
		"s3":  {text},
		"oss": {text, {"orc", `"fileFormat": "orc", "column": ["*"]`, nil}, {"parquet", `"fileFormat": "parquet", "column": ["*"]`, nil}},
	} {
		for _, mode := range modes {
			changeEach(t, plugin, "reader", mode.settings, all.and(mode.changes), func(settings string) (string, ran) {
				out := t.TempDir()
				got := b.run(b.side(plugin, mode.file, settings), side("hdfs", `"rowFormat": "json", "path": "file://`+out+`"`))
				return filesBelow(t, out), got
			})
		}
	}
}

func TestEachSettingOfObjectWritersActsOrIsReported(t *testing.T) {
	t.Parallel()
	b := bucketJobs{localJobs{t, t.TempDir()}, servers.Bucket(t, cluster.MinIO)}
	all := writerChanges.and(changes{
		"writeMode": `"writeMode": "nonConflict"`, "column": `"column": ["a", "b", "c", "d", "e"]`, "suffix": `"suffix": "dat"`, "path": `"path": "other"`,
		"writeSingleObject": `"writeSingleObject": true`, "generateEmptyFile": `"generateEmptyFile": false`, "encrypt": `"encrypt": true`,
	})
	// These two need a run without rows, and one with more than 1 MiB.
	ofText := changes{"generateEmptyFile": moot, "maxFileSize": moot}
	reader := typedReader(t)
	for plugin, modes := range map[string]map[string]changes{
		"s3": {`"fileType": "text"`: nil, `"fileType": "orc"`: nil, `"fileType": "parquet"`: nil},
		"oss": {`"fileFormat": "text"`: ofText, `"fileFormat": "csv"`: ofText, `"fileFormat": "orc"`: nil, `"fileFormat": "parquet"`: nil,
			`"writeSingleObject": true, "writeMode": "truncate"`: nil},
	} {
		for mode, more := range modes {
			changeEach(t, plugin, "writer", mode, all.and(more), func(settings string) (string, ran) {
				for _, old := range []string{"out/a", "out/a__old"} {
					failOn(t, b.bucket.Put(t.Context(), old, []byte("old")))
				}
				got := b.run(reader, b.side(plugin, "out/a", settings+`, "mixedSchemas": true`)) // the old objects have other columns
				return b.takeObjects(), got
			})
		}
	}
}
