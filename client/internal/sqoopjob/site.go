package sqoopjob

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/builtjob"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/client/internal/sqoop"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

// sqoopSite answers the questions of one translation.
type sqoopSite struct {
	Options
	op    *operation.Op
	built *Job
	// workDir is the folder in which the job was saved; empty for another command.
	workDir string
	// side says whether the database is the job's reader or its writer.
	side      string
	metastore *metastore.Client
}

var _ sqoop.Site = (*sqoopSite)(nil)

// outline returns a job that only reads.
func (s *sqoopSite) outline(load sqoop.Load, setting sqoop.Settings, rules ...jobtext.Object) (*outline.Outline, error) {
	var more []string
	switch {
	case load.Reader.Plugin != "hdfs" && load.Reader.Plugin != "hive":
		more = loginSettings(map[string][]string{"reader": s.Reader, "writer": s.Writer}[s.side])
	case s.side == "writer": // the source of an export
		more = s.Reader
	}
	reader, err := s.sideOf("reader", load.Reader, more)
	if err != nil {
		return nil, err
	}
	content := withTransform(jobtext.Object{{Key: "reader", Value: reader}}, load)
	if len(rules) > 0 {
		content = append(content, jobtext.Member{Key: "tables", Value: rules})
	}
	text, err := jobtext.File("sqoop", setting, content)
	if err != nil {
		return nil, err
	}
	return outline.Load(s.op.Env, builtjob.SqoopFile, jobload.Options{Text: text, Secrets: s.built.Secrets})
}

// loginSettings keeps only the user's settings that say how a server is reached.
func loginSettings(pairs []string) []string {
	return slices.DeleteFunc(slices.Clone(pairs), func(pair string) bool {
		key, _, _ := strings.Cut(pair, "=")
		key, _, _ = strings.Cut(key, ".")
		return !slices.Contains([]string{"username", "password", "tls", "ssh", "connectTimeout", "queryTimeOut", "session", "zeroDate"}, key)
	})
}

// Columns implements sqoop.Site.
func (s *sqoopSite) Columns(ctx context.Context, reader sqoop.Side) ([]plugins.Column, error) {
	reading, err := s.outline(sqoop.Load{Reader: reader}, nil)
	if err != nil {
		return nil, err
	}
	columns, err := outline.Columns(ctx, s.op.Env, reading, nil)
	if err != nil {
		return nil, err
	}
	return columns.Source, nil
}

// Fields implements sqoop.Site.
func (s *sqoopSite) Fields(ctx context.Context, reader sqoop.Side) (names []string, _ error) {
	reader.Settings = maps.Clone(reader.Settings)
	reader.Settings["column"] = []string{"*"}
	columns, err := s.Columns(ctx, reader)
	if reason := plugins.ReasonOf(err); reason == plugins.ReasonSchema || reason == plugins.ReasonNotFound {
		return nil, nil // there is no line, or no file
	}
	for _, c := range columns {
		names = append(names, c.Name)
	}
	return names, err
}

// FirstRow implements sqoop.Site.
func (s *sqoopSite) FirstRow(ctx context.Context, reader sqoop.Side) ([]string, error) {
	reading, err := s.outline(sqoop.Load{Reader: reader}, nil)
	if err != nil {
		return nil, err
	}
	preview, err := outline.ShortPreview(ctx, s.op.Env, reading, nil)
	if err != nil {
		return nil, err
	}
	if len(preview.Rows) == 0 || preview.Rows[0].Before == nil {
		return nil, fmt.Errorf("%s has returned no readable row", reader.Settings["customSql"])
	}
	row := make([]string, len(preview.Before))
	for i, value := range preview.Rows[0].Before {
		if value != nil {
			row[i] = *value
		}
	}
	return row, nil
}

// Tables implements sqoop.Site.
func (s *sqoopSite) Tables(ctx context.Context, reader sqoop.Side, schema string) (tables []plugins.Table, err error) {
	rule := jobtext.Object{{Key: "match", Value: "*"}}
	if schema != "" {
		rule = append(rule, jobtext.Member{Key: "schema", Value: jobtext.Literal(schema)})
	}
	reading, err := s.outline(sqoop.Load{Reader: reader}, nil, rule)
	if err != nil {
		return nil, err
	}
	catalogue, err := outline.ListCatalogue(ctx, s.op.Env, reading)
	if err != nil {
		return nil, err
	}
	all, err := catalogue.Tables(reading)
	for _, table := range all {
		if table.IsSelected() || table.IsView {
			tables = append(tables, table.Table)
		}
	}
	return tables, err
}

// HiveTable implements sqoop.Site.
func (s *sqoopSite) HiveTable(ctx context.Context, database, name string) (table *metastore.Table, err error) {
	if err := s.connectHive(); err != nil {
		return nil, apierror.Usage("the metastore of Hive", "--writer metastore=thrift://HOST:9083 names it, too", "%w", err)
	}
	if table, err = s.metastore.Table(ctx, database, name); errors.Is(err, metastore.ErrNotFound) {
		return nil, nil
	}
	return table, err
}

func (s *sqoopSite) connectHive() (err error) {
	if s.metastore == nil {
		ofHive := map[string][]string{"reader": s.Writer, "writer": s.Reader}[s.side]
		s.metastore, err = s.op.Files.Metastore(valueIn(ofHive, "metastore"), nil)
	}
	return err
}

func (s *sqoopSite) close() {
	if s.metastore != nil {
		_ = s.metastore.Close() // it has only read
	}
}

// Path implements sqoop.Site. A relative path is in the user's home folder, and on a local disk in the working folder.
func (s *sqoopSite) Path(_ context.Context, path string) (string, error) {
	return s.resolve(s.workDir, path)
}

// resolve returns the location of a path. An empty workDir stands for the working folder of this process.
func (s *sqoopSite) resolve(workDir, path string) (string, error) {
	if scheme, _, hasScheme := strings.Cut(path, ":/"); hasScheme && !strings.Contains(scheme, "/") {
		return path, nil
	}
	conf, err := hadoopconf.FromEnvironment(s.op.Getenv)
	if err != nil && !errors.Is(err, hadoopconf.ErrNotConfigured) {
		return "", err
	}
	if err != nil || strings.HasPrefix(conf.DefaultFS(), "file:") {
		s.op.Warn(job.Warning{Subject: "sqoop", Message: "no site file names an HDFS, so " + path + " is on this machine",
			Hint: "HADOOP_CONF_DIR names the folder of the site files; write file:// before a local path"})
		if !filepath.IsAbs(path) {
			path = filepath.Join(workDir, path)
		}
		path, err := filepath.Abs(path)
		return "file://" + path, err
	}
	if strings.HasPrefix(path, "/") {
		return path, nil
	}
	cluster, err := hadoop.Open(hadoop.Options{Env: s.op.Getenv, Login: s.op.Login, RetryFor: hadoop.RetryTimeout, Log: s.op.Log})
	if err != nil {
		return "", err
	}
	path, err = cluster.Staging(cluster.User, path)
	return path, errors.Join(err, cluster.Close())
}

// maxPasswordBytes limits the file of --password-file.
const maxPasswordBytes = 1 << 16

// ReadFile implements sqoop.Site.
func (s *sqoopSite) ReadFile(ctx context.Context, path string) ([]byte, error) {
	files, name, err := s.open(ctx, path)
	if err != nil {
		return nil, err
	}
	return fsys.ReadFile(ctx, files, name, maxPasswordBytes)
}

// List implements sqoop.Site.
func (s *sqoopSite) List(ctx context.Context, folder string) ([]fsys.Info, error) {
	files, name, err := s.open(ctx, folder)
	if err != nil {
		return nil, err
	}
	entries, err := files.List(ctx, name)
	return entries, backend.IgnoreMissing(err)
}

// open returns the file system of a path of Hadoop, and its name there.
func (s *sqoopSite) open(ctx context.Context, path string) (fsys.FS, string, error) {
	path, err := s.resolve("", path)
	if err != nil {
		return nil, "", err
	}
	opener, err := s.op.Files.Opener(fsys.Settings{})
	if err != nil {
		return nil, "", err
	}
	return opener.Open(ctx, path)
}

// Password implements sqoop.Site.
func (s *sqoopSite) Password(ctx context.Context, server sqoop.Side, given string, mayAsk bool) (sqoop.Reference, error) {
	user, _ := server.Settings["username"].(string)
	side := job.Side{Plugin: server.Plugin, Config: json.RawMessage(jobtext.Format(server.Settings, ""))}
	p := connect.Password{Login: cmp.Or(user, "the user of the URL"), Variable: location.PasswordVariableOf(s.side), Account: connect.AccountOf(s.op, side, side)}
	value, _ := s.op.Getenv(p.Variable)
	p.IsSet = value != ""
	switch {
	case given != "":
		s.op.Mask.Add(given)
		s.built.Secrets[p.Variable] = given
	case !p.IsSet && !mayAsk:
		return "", nil
	case !p.IsSet && s.AskPasswords != nil:
		typed, err := s.AskPasswords(ctx, []connect.Password{p})
		if err != nil {
			return "", err
		}
		s.built.Secrets[p.Variable] = typed[p.Variable]
	}
	s.built.Passwords = []connect.Password{p}
	return sqoop.Reference("${env:" + p.Variable + "}"), nil
}

// Credential implements sqoop.Site.
func (s *sqoopSite) Credential(ctx context.Context, alias string, providers []string) (string, error) {
	return s.op.Files.Credential(ctx, alias, providers...)
}

// queueOfMapReduce returns the queue in mapred-site.xml, unless weft's own site settings name one.
func (s *sqoopSite) queueOfMapReduce() (string, error) {
	conf, err := hadoopconf.FromEnvironment(s.op.Getenv)
	if s.op.Site.Origin("yarn.queue") != "" || errors.Is(err, hadoopconf.ErrNotConfigured) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	err = conf.AddFile(filepath.Join(filepath.Dir(conf.Files()[0]), "mapred-site.xml"))
	return sqoop.QueueOf(conf), backend.IgnoreMissing(err)
}
