package ftp

import (
	"cmp"
	"errors"
	"net/url"
	"strconv"

	"github.com/weft-hadoop/weft/internal/files/fileurl"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

// urlsOf returns the URLs of the plugin ftp or sftp.
func urlsOf(name string) *plugins.URLs {
	schemes := []string{name}
	if name == "ftp" {
		schemes = append(schemes, "ftps")
	}
	return &plugins.URLs{Schemes: schemes, Example: name + "://user@host/folder/orders.csv", Locate: locate,
		ServerKeys: []string{"protocol", "host", "port", "implicitTls", "tls", "hostKey", "knownHosts", "legacyAlgorithms"}}
}

func locate(r plugins.URLRequest) (a plugins.Address, err error) {
	u, err := naming.ParseURL(r.URL, r.Path)
	if err != nil {
		return a, err
	}
	if a, err = locateFiles(cmp.Or(u.Path, "/"), r); err != nil {
		return a, err
	}
	server := url.URL{Host: u.Host}
	if a.Settings["host"] = server.Hostname(); server.Hostname() == "" {
		return a, errors.New("the host is missing")
	}
	if port, err := strconv.Atoi(server.Port()); err == nil {
		a.Settings["port"] = port
	}
	if u.Scheme == "ftps" {
		a.Settings["protocol"] = u.Scheme
	}
	user := cmp.Or(u.User, r.User)
	if u.Scheme != "sftp" && u.User == "" && user != "" {
		user = "anonymous"
	}
	if user != "" {
		a.Settings["username"] = user
	}
	if user != "anonymous" {
		a.Login = user + "@" + server.Hostname()
	}
	return a, nil
}

func locateFiles(path string, r plugins.URLRequest) (plugins.Address, error) {
	if !r.Writes {
		a := fileurl.Source(path)
		a.Settings = plugins.Settings{"path": []string{path}, "infer": true}
		return a, nil
	}
	t, err := fileurl.TargetOf(path, r, "csv")
	if err != nil {
		return t.Address, err
	}
	if t.IsJSON() {
		t.Settings["fileType"] = "json"
	}
	if t.File == "" && t.IsText() {
		t.Settings["suffix"] = "." + t.Format
	}
	return t.Address, nil
}
