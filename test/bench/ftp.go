package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strconv"

	"github.com/weft-hadoop/weft/test/cluster"
)

var _ = register("ftp", fileServerCases)

// fileServerCases move one text file to a server and from it. weft parses and writes every row;
// sftp and curl copy bytes.
func fileServerCases(ctx context.Context, p *place) (cases []testCase, _ error) {
	file, err := p.textFile(p.rows)
	if err != nil {
		return nil, err
	}
	for _, way := range []struct {
		name, title string
		kind        cluster.FileServerKind
		options     cluster.FileServerOptions
		isDistant   bool
	}{
		{name: "sftp", title: "SFTP", kind: cluster.OpenSSH},
		{name: "ftp", title: "FTP", kind: cluster.Vsftpd},
		{"gbit", "FTP at 1 Gbit/s", cluster.Vsftpd, cluster.FileServerOptions{Lines: "anon_max_rate=125000000"}, true},
	} {
		s, err := cluster.StartFileServer(ctx, way.kind)
		if err != nil {
			return nil, err
		}
		p.closeAfterSuite(s)
		newFolder := s.NewFolder
		if way.isDistant {
			newFolder = p.newMemoryFolder
		}
		dir, err := newFolder()
		if err = errors.Join(err, s.Restart(way.options)); err != nil {
			return nil, err
		}
		put, get, copied, written := way.name+"-put", way.name+"-get", dir+"/copied", dir+"/written"
		upload, download, err := p.copyCommands(s, file, copied, p.out(get))
		if err != nil {
			return nil, err
		}
		reader, err1 := fileServerEnd(s, copied, nil)
		writer, err2 := fileServerEnd(s, written, map[string]any{"writeMode": "overwrite"}) // weft asks before it appends a file again
		if err := errors.Join(err1, err2); err != nil {
			return nil, err
		}
		local := func(path, more string) string {
			return fmt.Sprintf(`{"name":"hdfs","parameter":{"path":"file://%s","fieldDelimiter":"\t"%s}}`, path, more)
		}
		cases = append(cases,
			testCase{name: put, title: fmt.Sprintf("to %s by `%s`", way.title, upload[0]), rows: p.rows, args: upload,
				before: func(context.Context) error { return os.RemoveAll(copied) }},
			testCase{name: way.name + "-write", title: "text to " + way.title, rows: p.rows, reader: local(file, `,"column":["*"]`), writer: writer,
				before: func(context.Context) error { return os.RemoveAll(written) }, against: []string{put}},
			testCase{name: get, title: fmt.Sprintf("from %s by `%s`", way.title, upload[0]), rows: p.rows, args: download, needs: []string{put}},
			testCase{name: way.name + "-read", title: way.title + " to text", rows: p.rows, reader: reader, writer: local(p.out(way.name+"-read"), ""),
				against: []string{get}})
	}
	return cases, nil
}

// memoryFolder stands for the disk of another machine. On a shared disk each fsync of weft's
// journal would wait for the file that the server has just received.
type memoryFolder string

// Close implements io.Closer.
func (f memoryFolder) Close() error { return os.RemoveAll(string(f)) }

func (p *place) newMemoryFolder() (string, error) {
	dir, err := os.MkdirTemp("/dev/shm", "weft-bench-")
	if err != nil {
		return "", err
	}
	p.closeAfterSuite(memoryFolder(dir))
	return dir, os.Chmod(dir, 0o777|os.ModeSticky) // the server may run as another user
}

// fileServerEnd is a reader or a writer of text with tabs.
func fileServerEnd(s *cluster.FileServer, path string, more map[string]any) (string, error) {
	settings := s.Settings(path)
	maps.Copy(settings, more)
	settings["fileType"], settings["fieldDelimiter"], settings["nullFormat"] = "text", "\t", `\N`
	text, err := json.Marshal(map[string]any{"name": s.Plugin(), "parameter": settings})
	return string(text), err
}

// copyCommands copy source to remote, and remote to target. sftp -f syncs files, as weft does.
func (p *place) copyCommands(s *cluster.FileServer, source, remote, target string) (upload, download []string, err error) {
	write := func(name, text string) string {
		name = filepath.Join(p.dir, fmt.Sprint(name, s.Port))
		err = errors.Join(err, os.WriteFile(name, []byte(text), 0o600))
		return name
	}
	if s.Plugin() == "ftp" {
		config := write("curl", fmt.Sprintf("noproxy = *\nuser = %s:%s\nurl = ftp://%s/%s\n", s.User, s.Password, s.Addr(), remote))
		return []string{"curl", "-sS", "-K", config, "-T", source}, []string{"curl", "-sS", "-K", config, "-o", target}, err
	}
	key, err := os.ReadFile(s.HostKeyFiles[0])
	sftp := func(verb, from, to string) []string {
		return []string{"sftp", "-qf", "-F", "none", "-o", "UserKnownHostsFile=" + write("hosts", fmt.Sprintf("[%s]:%d %s", s.Host, s.Port, key)),
			"-i", s.KeyFile, "-P", strconv.Itoa(s.Port), "-b", write(verb, fmt.Sprintf("@%s %q %q\n", verb, from, to)), s.User + "@" + s.Host}
	}
	upload, download = sftp("put", source, remote), sftp("get", remote, target)
	return upload, download, err
}
