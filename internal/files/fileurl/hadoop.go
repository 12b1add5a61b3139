package fileurl

import (
	"errors"
	"os"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

// Hadoop has the URLs of the local disk, of HDFS and of object stores, which the plugins csv, txtfile and hdfs share.
var Hadoop = &plugins.URLs{Schemes: append([]string{"file", "hdfs", "viewfs"}, fsys.ObjectSchemes()...),
	Example:    "hdfs://ns1/data/orders, s3://bucket/orders, or a local path such as ./orders.csv",
	ServerKeys: []string{"defaultFS", "hadoopConfig"}, Locate: locate}

func locate(r plugins.URLRequest) (plugins.Address, error) {
	system, path := "", r.URL
	scheme, rest, _ := strings.Cut(r.URL, ":")
	switch scheme = strings.ToLower(scheme); {
	case scheme == "file":
		if path = strings.TrimPrefix(rest, "//"); !strings.HasPrefix(path, "/") {
			return plugins.Address{}, errors.New("a file URL has an absolute path: file:///data/orders.csv")
		}
	case scheme == "hdfs", scheme == "viewfs", fsys.IsObjectScheme(scheme):
		u, err := naming.ParseURL(r.URL, "")
		if err != nil {
			return plugins.Address{}, err
		}
		if fsys.IsObjectScheme(scheme) && (u.User != "" || u.Host == "") {
			return plugins.Address{}, errors.New("the URL names a bucket, and takes no keys: " + scheme + "://bucket/orders")
		}
		if u.User != "" {
			return plugins.Address{}, errors.New("the URL takes no user: HADOOP_USER_NAME or Kerberos says who acts")
		}
		system, path = u.Scheme+"://"+u.Host, "/"+strings.TrimPrefix(u.Path, "/")
	}
	path = naming.JoinPath(path, r.Path)
	if r.Writes {
		return target(system, path, r)
	}
	a := Source(path)
	if system == "" {
		if info, err := os.Stat(path); err == nil && !info.IsDir() {
			a.IsFolder = false
		}
	}
	a.Plugin, a.Settings = "csv", plugins.Settings{"path": []string{system + path}, "infer": true}
	return a, nil
}

// target returns the settings of txtfile, or of hdfs for ORC and Parquet on a cluster or store.
func target(system, path string, r plugins.URLRequest) (plugins.Address, error) {
	usual := "csv"
	if system != "" {
		usual = "parquet"
	}
	t, err := TargetOf(path, r, usual)
	if err != nil {
		return t.Address, err
	}
	t.Plugin, t.Settings["path"] = "txtfile", system+t.Folder
	switch {
	case !t.IsText() && system != "":
		t.Plugin = "hdfs"
	case t.IsJSON():
		t.Settings["rowFormat"] = "json"
		if r.Nested {
			t.Settings["nestedJson"] = true
		}
	case t.IsText():
		t.Settings["fileFormat"], t.Settings["nullFormat"] = "csv", ""
	}
	if t.IsText() && t.File == "" {
		t.Settings["extension"] = "." + t.Format
	}
	if t.IsText() && strings.HasSuffix(system, "://") { // the default of txtfile is the local disk
		t.Settings["defaultFS"] = ""
	}
	return t.Address, nil
}
