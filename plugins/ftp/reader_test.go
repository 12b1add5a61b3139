//go:build long

package ftp

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
	"github.com/weft-hadoop/weft/test/cluster"
)

// open opens the only split at a position.
func (s *site) open(settings params, from plugins.Position) (reader, []plugins.Column) {
	s.t.Helper()
	columns, err := s.reader(settings).Describe(s.t.Context())
	must(s.t, err)
	r := s.reader(settings, columns...)
	splits, err := r.Splits(s.t.Context(), 1)
	must(s.t, err)
	must(s.t, r.Open(s.t.Context(), splits[0], from))
	s.t.Cleanup(func() { must(s.t, r.Close()) })
	return r, columns
}

// rest reads to the end, and calls afterFirst behind the first batch.
func (s *site) rest(r plugins.Reader, columns []plugins.Column, afterFirst func()) (all []string, _ error) {
	for {
		b := plugins.NewBatch(columns)
		if err := r.Read(s.t.Context(), b); err == io.EOF {
			return all, nil
		} else if err != nil {
			return all, err
		}
		rows, err := plugintest.Rows(b)
		must(s.t, err)
		if all == nil && afterFirst != nil {
			afterFirst()
		}
		all = append(all, rows...)
	}
}

func (s *site) wantRows(settings params, want ...string) {
	s.t.Helper()
	r, columns := s.open(settings, "")
	if got, err := s.rest(r, columns, nil); err != nil || !slices.Equal(got, want) {
		s.t.Errorf("%v: read %q, %v; want %q", settings, got, err, want)
	}
}

const longRowBytes = 1000

// putLong writes a file that no socket can hold, and returns its rows.
func (s *site) putLong() (rows []string) {
	for i := range 24_000 {
		rows = append(rows, fmt.Sprintf("%0*d", longRowBytes-1, i))
	}
	s.put("long.csv", strings.Join(rows, "\n")+"\n")
	return rows
}

func TestReadContinuesAfterARestart(t *testing.T) {
	onEach(t, append(protocols, cluster.VsftpdTLS), func(t *testing.T, s *site) {
		want := s.putLong()
		r, columns := s.open(nil, "")
		got, err := s.rest(r, columns, func() { must(t, s.Restart(cluster.FileServerOptions{})) })
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%d of %d rows, %v", len(got), len(want), err)
		}
	})
}

func TestShortenedFileIsNotAnEnd(t *testing.T) {
	onEach(t, protocols, func(t *testing.T, s *site) {
		s.putLong()
		r, columns := s.open(nil, "")
		if got, err := s.rest(r, columns, func() { must(t, os.Truncate(s.dir+"/long.csv", 20_000*longRowBytes)) }); err == nil {
			t.Errorf("no error after %d rows", len(got))
		}
	})
}

// The position is in the middle of a line. Only a reader that jumps there can start from it.
func TestResumeJumpsToTheOffset(t *testing.T) {
	onEach(t, programs, func(t *testing.T, s *site) {
		rows := s.putLong()
		resume := func() {
			r, columns := s.open(nil, plugins.Position(fmt.Sprint("0:", 23_999*longRowBytes-6)))
			if got, err := s.rest(r, columns, nil); err != nil || !slices.Equal(got, []string{"23998", rows[23_999]}) {
				t.Errorf("%d rows, %v", len(got), err)
			}
		}
		if resume(); s.Kind == cluster.Vsftpd {
			s.reconfigure(cluster.FileServerOptions{Lines: "cmds_denied=REST,MDTM,PASV"})
			s.wantFinding(s.reader(nil), plugins.OK, "", "reads only from the start")
			resume()
		}
	})
}

func TestNamesInGBK(t *testing.T) {
	onEach(t, programs, func(t *testing.T, s *site) {
		const orders = "\xb6\xa9\xb5\xa5" // 订单
		s.put(orders+" 1.csv", orders+"\n")
		s.wantRows(params{"path": s.dir + "/订单*", "controlEncoding": "GBK", "encoding": "GBK"}, "订单")
		s.wantFailure(s.reader(nil), plugins.ReasonConfig, "set controlEncoding")
		s.write(params{"fileName": "订单", "controlEncoding": "GBK"}, "a")
		s.wantNames(orders+" 1.csv", orders+"__part*.csv")
		s.wantFailure(s.reader(params{"path": s.dir + "/😀", "controlEncoding": "GBK"}), plugins.ReasonConfig, "does not exist in GBK")
		s.put("\x81 .csv", "")
		s.wantFailure(s.reader(params{"controlEncoding": "GBK"}), plugins.ReasonConfig, "check controlEncoding")
	})
}

func TestOverwriteOfANameInGBKNeedsItsCharacterSet(t *testing.T) {
	onEach(t, programs, func(t *testing.T, s *site) {
		s.put("\xb6\xa9\xb5\xa5.csv", "old\n")
		s.wantFailure(s.writer(params{"writeMode": "overwrite"}), plugins.ReasonConfig, `\xa5.csv" is not UTF-8`)
		s.write(params{"writeMode": "overwrite", "controlEncoding": "GBK"}, "new")
		s.wantRows(nil, "new")
	})
}

func TestLinksAreFollowed(t *testing.T) {
	onEach(t, programs, func(t *testing.T, s *site) {
		s.put("archive/a.csv", "linked\n")
		must(t, os.Symlink("archive/a.csv", s.dir+"/latest.csv"))
		s.wantRows(nil, "linked")
		if s.Kind == cluster.OpenSSH || s.Kind == cluster.Vsftpd {
			must(t, os.Symlink("archive/gone.csv", s.dir+"/lost.csv"))
			s.wantFailure(s.reader(nil), plugins.ReasonConfig, "cannot be followed")
		}
	})
}

func TestReaderNeedsMarkers(t *testing.T) {
	s := newSite(t, cluster.Vsftpd)
	for _, name := range []string{"a", "b", "c"} {
		s.put(name+".csv", name+"\n")
	}
	each, all := params{"markerSuffix": ".ok"}, params{"markerFile": "done", "path": s.dir + "/*.csv"}
	s.wantFailure(s.reader(each), plugins.ReasonNotFound, "none of the 3 files has a marker")
	s.wantFailure(s.reader(all), plugins.ReasonNotFound, "/done is not there")
	s.put("a.csv.ok", "no row\n")
	s.put("c.ok", "")
	s.wantRows(each, "a", "c")
	s.wantFinding(s.reader(each), plugins.Warn, "", "b.csv")
	s.put("done", "")
	s.wantRows(all, "a", "b", "c")
}

func TestReadersOfOldJobs(t *testing.T) {
	s := newSite(t, cluster.Vsftpd)
	s.put("x/deep/.a", "title\n1|\"q\"|z\n2||\n")
	s.put("y/b", "title\n3\n")
	row := plugintest.Row
	s.dialect = plugins.DialectFlinkX
	flinkx := params{"path": s.dir + "/x," + s.dir + "/y", "port": fmt.Sprint(s.Port), "timeout": 5000, "isFirstLineHeader": true,
		"column": []params{{"index": 0, "type": "int"}, {"index": 1, "value": "none"}, {"index": 2}, {"value": "k", "type": "string"}}}
	last := row("3", "none", plugintest.Null, "k")
	for _, delimiter := range []string{`\|`, "[|]", "|"} {
		flinkx["fieldDelimiter"] = delimiter
		s.wantRows(flinkx, row("1", `"q"`, "z", "k"), row("2", "none", plugintest.Null, "k"), last)
	}
	s.wantRows(flinkx.And(params{"listHiddenFiles": false}), last)
	s.dialect = plugins.DialectDataX
	s.put("x/deep/a", "title\n1|\"q\"|z\n2||\n") // DataX does not see .a on an FTP server
	s.wantRows(params{"path": []string{s.dir + "/x/*"}, "fieldDelimiter": "|", "skipHeader": "true", "maxTraversalLevel": 100,
		"column": []params{{"index": 0, "type": "long"}, {"index": 1, "type": "string"}}}, row("1", "q"), row("2", ""))
}

func TestFilesOfChunJun(t *testing.T) {
	s := newSite(t, cluster.Vsftpd)
	s.dialect = plugins.DialectFlinkX
	s.put("in/area1.csv", "name,id\n\"1\",\n")
	chunjun := params{"path": s.dir + "/in/area.*", "fileType": "csv", "isFirstLineHeader": true, "columnDelimiter": "\n",
		"column": []params{{"name": "id"}, {"name": "name"}, {"name": "internal_file_name"}}}
	file := s.dir + "/in/area1.csv"
	s.wantRows(chunjun, plugintest.Row("1", plugintest.Null, file))
	s.wantRows(chunjun.And(params{"nullIsReplacedWithValue": "-", "fileConfig": params{"useTextQualifier": false}}), plugintest.Row(`"1"`, "-", file))
	must(t, os.RemoveAll(s.dir+"/in"))
	s.write(params{"ftpFileName": "orders.csv"}, "a")
	s.write(params{"ftpFileName": "orders.csv", "writeMode": "insert", "suffix": "2"}, "b")
	s.wantNames("orders.csv", "orders_2.csv")
	s.write(params{"ftpFileName": "orders.csv", "writeMode": "overwrite"}, "c")
	s.wantRows(nil, "c")
}
