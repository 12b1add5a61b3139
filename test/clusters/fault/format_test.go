//go:build long

package fault

import (
	"bytes"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// format1Folder is the folder of the runs in testdata/format-1.tar.gz. It is fixed, because journals store absolute paths.
const format1Folder = "/tmp/weft-format-1"

// Runs that were killed under weft 0.1.0 are resumed, into files and into a table, and an incremental job continues after its
// position. docs/internals/formats.md says how the data was made.
func TestDataOfFormat1(t *testing.T) {
	r := noCluster.rig(t)
	server := r.Table(t, dataset.Bench(), 1)
	address := strings.TrimPrefix(server.JDBC(), "jdbc:mysql://")
	address, _, _ = strings.Cut(address, "/")
	if _, _, err := net.SplitHostPort(address); err != nil {
		t.Fatal(err)
	}
	server.Exec(t, "CREATE DATABASE weft_format_1", "CREATE TABLE weft_format_1.source (id int primary key, v varchar(20))",
		"INSERT INTO weft_format_1.source SELECT seq, concat('value ', seq) FROM seq_1_to_600",
		"CREATE TABLE weft_format_1.target (id int, v varchar(20))", "CREATE TABLE weft_format_1.increments LIKE weft_format_1.target",
		"INSERT INTO weft_format_1.target SELECT * FROM weft_format_1.source WHERE id <= 200",
		"INSERT INTO weft_format_1.increments SELECT * FROM weft_format_1.source WHERE id <= 500",
		"CREATE TABLE weft_format_1._weft_checkpoint (`run` varchar(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL, `split` int NOT NULL, "+
			"`generation` bigint NOT NULL, `attempt` int NOT NULL, `sequence` int NOT NULL, `manifest` longtext NOT NULL, "+
			"`changed` timestamp NOT NULL DEFAULT current_timestamp(), PRIMARY KEY (`run`,`split`)) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4",
		`INSERT INTO weft_format_1._weft_checkpoint VALUES ('table',-1,1,0,0,'2026-12-18T17:03:35.575360972Z empty','2026-12-18 17:03:35'),
		 ('table',0,1,1,1,'{\"sequence\":1,\"position\":\"[\\\"200\\\"]\",\"last\":false,\"counters\":{\"rows_read\":100,\"rows_written\":100,\"rows_dirty\":0,\"rows_filtered\":0,\"bytes_read\":1600,\"bytes_written\":1408},\"hash\":8994865344091939215,\"split\":0,\"attempt\":1,\"generation\":1}','2026-12-18 17:03:36')`)
	t.Cleanup(func() {
		if _, err := server.Pool.Exec("DROP DATABASE weft_format_1"); err != nil {
			t.Error(err)
		}
	})
	rig.Unpack(t, "testdata/format-1.tar.gz", format1Folder, "127.0.0.1:17664", address)
	state := filepath.Join(format1Folder, "state")
	for _, run := range []string{"files", "table"} {
		got := r.Weft(t, "resume", run, "--state-dir", state, "-o", "json")
		got.Want(t, 0, "200 rows accepted")
		if result := got.Result(t); result.RowsWritten != 600 {
			t.Errorf("%s: %+v", run, result)
		}
	}
	var files bytes.Buffer
	parts, err := filepath.Glob(format1Folder + "/out/part-*")
	for _, part := range parts {
		data, rerr := os.ReadFile(part)
		files.Write(data)
		err = errors.Join(err, rerr)
	}
	if err != nil || strings.Count(files.String(), "\n") != 600 || !strings.Contains(files.String(), "600\x01value 600\n") {
		t.Errorf("%d lines in %q, %v", strings.Count(files.String(), "\n"), parts, err)
	}
	count := func(table string) (rows, distinct int) {
		if err := server.Pool.QueryRowContext(t.Context(), "SELECT COUNT(*), COUNT(DISTINCT id) FROM weft_format_1."+table).Scan(&rows, &distinct); err != nil {
			t.Fatal(err)
		}
		return rows, distinct
	}
	if rows, distinct := count("target"); rows != 600 || distinct != 600 {
		t.Errorf("%d rows in the table, %d different", rows, distinct)
	}
	side := func(table string, more rig.Params) rig.Side {
		return rig.Side{Name: "mysql", Parameter: rig.Params{"url": "jdbc:mysql://" + address + "/weft_format_1",
			"username": "test", "password": "test", "table": table}.And(more)}
	}
	job := rig.Job{Name: "increments", Reader: side("source", rig.Params{"increColumn": "id", "where": "id <= 550"}), Writer: side("increments", nil)}
	got := r.Weft(t, "run", job.File(t), "--state-dir", state, "-o", "json")
	got.Want(t, 0)
	if result := got.Result(t); result.RowsRead != 50 {
		t.Errorf("%+v; want the rows behind the old position", result)
	}
	if rows, distinct := count("increments"); rows != 550 || distinct != 550 {
		t.Errorf("%d increments, %d different", rows, distinct)
	}
}
