package fileurl

import (
	"errors"
	"os"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/urlpath"
	"github.com/weft-hadoop/weft/plugins"
)

// Hadoop has the URLs of the local disk and of HDFS, which the plugins csv, txtfile and hdfs share.
var Hadoop = &plugins.URLs{Schemes: []string{"file", "hdfs", "viewfs"}, Example: "hdfs://ns1/data/orders, or a local path such as ./orders.csv",
	ServerKeys: []string{"defaultFS", "hadoopConfig"}, Locate: locate}

func locate(r plugins.URLRequest) (plugins.Address, error) {
	system, path := "", r.URL
	switch scheme, rest, _ := strings.Cut(r.URL, ":"); strings.ToLower(scheme) {
	case "file":
		if path = strings.TrimPrefix(rest, "//"); !strings.HasPrefix(path, "/") {
			return plugins.Address{}, errors.New("a file URL has an absolute path: file:///data/orders.csv")
		}
	case "hdfs", "viewfs":
		u, err := urlpath.Parse(r.URL, "")
		if err != nil {
			return plugins.Address{}, err
		}
		if u.User != "" {
			return plugins.Address{}, errors.New("the URL takes no user: HADOOP_USER_NAME or Kerberos says who acts")
		}
		system, path = u.Scheme+"://"+u.Host, "/"+strings.TrimPrefix(u.Path, "/")
	}
	path = urlpath.Join(path, r.Path)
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

// target returns the settings of txtfile, or of hdfs for ORC and Parquet on a cluster.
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
	case t.Format == "jsonl":
		t.Settings["rowFormat"] = "json"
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
