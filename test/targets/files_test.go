package targets

import (
	"bytes"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/compare"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// rowOfJSON keeps the digits of numbers, and gives objects and lists as JSON.
func rowOfJSON(text string) row {
	r := row{}
	for name, value := range gjson.Parse(text).Map() {
		switch value.Type {
		case gjson.Null:
		case gjson.String:
			r[name] = value.Str
		default:
			r[name] = value.Raw
		}
	}
	return r
}

func rowsOfLines(text string) (rows []row) {
	for line := range strings.Lines(text) {
		rows = append(rows, rowOfJSON(line))
	}
	return rows
}

// readFolder reads the files that Hadoop would, which are those without a hidden name.
func readFolder(ctx context.Context, folder compare.Folder, format string) (rows []row, _ error) {
	names, err := folder.List(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return unlessMissing(nil, err)
	}
	for _, name := range names {
		file, err := folder.Open(ctx, name)
		if err != nil {
			return nil, err
		}
		content, err := io.ReadAll(file)
		if err = errors.Join(err, file.Close()); err != nil {
			return nil, err
		}
		more, err := readText(content, format)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", name, err)
		}
		rows = append(rows, more...)
	}
	return rows, nil
}

func readText(content []byte, format string) (rows []row, _ error) {
	if format == "jsonl" {
		return rowsOfLines(string(content)), nil
	}
	reader := csv.NewReader(bytes.NewReader(content))
	if format == "tsv" {
		reader.Comma = '\t'
	}
	records, err := reader.ReadAll()
	for i := 1; i < len(records); i++ {
		r := row{}
		for k, name := range records[0] {
			r[name] = records[i][k]
		}
		rows = append(rows, r)
	}
	return rows, err
}

// readLocal leaves the binary formats to the libraries of Python.
func readLocal(t *testing.T, folder, format string) ([]row, error) {
	if format == "csv" || format == "tsv" || format == "jsonl" {
		return readFolder(t.Context(), compare.Local(folder), format)
	}
	return server(t, "Python", startPythonReader).read(folder, format)
}

func localFolder(t *testing.T, url, folder, format string) *place {
	return &place{url: url, flags: []string{"--format=" + format},
		read:       func() ([]row, error) { return readLocal(t, folder, format) },
		list:       func() ([]string, error) { return filepath.Glob(filepath.Dir(folder) + "/*") },
		drop:       func() error { return os.RemoveAll(folder) },
		loseLedger: func() error { return os.RemoveAll(ledgerBeside(folder)) }}
}

func inFolder(format string, flags ...string) func(*testing.T, *site) schema {
	return func(t *testing.T, _ *site) schema {
		parent := t.TempDir()
		return func(table string) *place {
			p := localFolder(t, parent+"/"+table, parent+"/"+table, format)
			p.folder, p.flags = parent, append(p.flags, flags...)
			return p
		}
	}
}

// inFile gives each file a folder of its own, which the readers read.
func inFile(format string) func(*testing.T, *site) schema {
	return func(t *testing.T, _ *site) schema {
		parent := t.TempDir()
		return func(table string) *place {
			folder := parent + "/" + table
			must(t, os.Mkdir(folder, 0o700))
			p := localFolder(t, folder+"/t."+format, folder, format)
			p.pattern = parent + "/{table}/t." + format
			p.drop = func() error { return os.Remove(p.url) }
			return p
		}
	}
}

// onFileServer reads the files on the disk of the server.
func onFileServer(kind cluster.FileServerKind) func(*testing.T, *site) schema {
	return func(t *testing.T, _ *site) schema {
		s := server(t, fmt.Sprint("file server ", kind), func(ctx context.Context) (*cluster.FileServer, error) { return cluster.StartFileServer(ctx, kind) })
		parent := dbrig.Must(s.NewFolder())(t)
		login := []string{"--writer=password=file:" + rig.File(t, "password", s.Password)}
		if kind == cluster.OpenSSH {
			login = []string{"--writer=privateKey=file:" + s.KeyFile, "--writer=hostKey=" + s.HostKeys[0]}
		}
		return func(table string) *place {
			p := localFolder(t, s.Plugin()+"://"+s.User+"@"+s.Addr()+parent+"/"+table, parent+"/"+table, "csv")
			p.flags = append(p.flags, login...)
			return p
		}
	}
}

func inBucket(t *testing.T, _ *site) schema {
	bucket := dbrig.Shared.Bucket(t, cluster.MinIO)
	remove := func(folder string) error {
		keys, err := bucket.Keys(t.Context(), folder+"/")
		for _, key := range keys {
			err = errors.Join(err, bucket.Delete(t.Context(), key))
		}
		return err
	}
	return func(table string) *place {
		return &place{url: "s3://" + bucket.Name + "/" + table, flags: []string{"--format=csv"}, env: bucket.Store.Environ(),
			read: func() ([]row, error) {
				return readFolder(t.Context(), compare.Objects{Bucket: bucket, Prefix: table + "/"}, "csv")
			},
			list:       func() ([]string, error) { return bucket.Keys(t.Context(), "") },
			drop:       func() error { return remove(table) },
			loseLedger: func() error { return remove(ledgerBeside(table)) }}
	}
}
