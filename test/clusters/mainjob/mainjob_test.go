package mainjob

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

var (
	database cluster.Shared
	program  = rig.Program{Points: true}
)

func TestMain(m *testing.M) {
	code := database.Run(m)
	if err := program.Close(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func TestMainJobWithKerberos(t *testing.T) { onCluster(t, true) }

// onCluster starts a Hadoop and submits the job undisturbed, without rows, and with a killed ApplicationMaster.
func onCluster(t *testing.T, kerberos bool) {
	servers := cluster.Shared{Secure: kerberos, Options: cluster.HadoopOptions{NodeManagers: 1, AMExpiry: rig.Timeout, NodeExpiry: rig.Timeout}}
	t.Cleanup(func() {
		if err := servers.Close(); err != nil {
			t.Error(err)
		}
	})
	r := rig.New(t, servers.Hadoop(t), database.MariaDB(t), &program)
	table := r.Table(t, dataset.Wide(), 6000)
	submit := func(t *testing.T, run, target string) *rig.Running {
		job := table.Job(target, 2, nil)
		job.Setting["unitBytes"] = 300_000
		return r.Start(t, rig.Call{Args: []string{"submit", job.File(t), "--run-id", run, "-o", "json"}})
	}
	succeeds := func(t *testing.T, weft *rig.Running, target string, masters int) {
		if result := r.Succeeded(t, weft.Wait(t), target, table.Rows); result.AMAttempts != masters {
			t.Errorf("%d ApplicationMasters, want %d", result.AMAttempts, masters)
		}
		table.Equal(t, r.Folder(target))
	}
	t.Run("undisturbed", func(t *testing.T) {
		target := r.Target(t)
		succeeds(t, submit(t, "undisturbed", target), target, 1)

		empty := table.Job(target, 1, rig.Params{"writeMode": "overwrite"})
		empty.Reader = table.Reader(rig.Params{"where": "1 = 0"})
		r.Weft(t, "submit", empty.File(t), "-o", "json").Want(t, 2, "E3030", "would replace the 6000 rows", `"kind":"mass-delete"`)
		table.Equal(t, r.Folder(target))

		// A job of FlinkX has no such guard. Only the ApplicationMaster knows its warning.
		const warning = "the run has written 0 rows, and the setting writeMode has removed the old rows"
		empty.Writer = rig.Side{Name: "hdfswriter", Parameter: rig.Params{"path": target, "fileType": "text", "writeMode": "overwrite",
			"column": []rig.Params{{"name": "id", "type": "bigint"}}}}
		empty.Reader.Parameter["column"] = []string{"id"}
		empty.Setting = rig.Params{}
		got := r.Weft(t, "submit", rig.File(t, "job.json", strings.Replace(empty.JSON(t), ",\n  \"weft\": 1", "", 1)), "--dialect=flinkx", "-o", "json")
		got.Want(t, 0, "WARN  writer   "+warning, `"message":"`+warning)
		if strings.Count(got.Stderr, warning) != 1 || strings.Contains(got.Stderr, "level=") {
			t.Errorf("want the warning once, and no log:\n%s", got.Stderr)
		}
	})
	t.Run("doctor", func(t *testing.T) { checkDoctor(t, r, kerberos) })
	t.Run("killed ApplicationMaster", func(t *testing.T) {
		r.Hold(t)
		target := r.Target(t)
		weft := submit(t, "killed", target)
		killMaster(t, r, weft, "killed")
		r.Release(t)
		succeeds(t, weft, target, 2)
	})
	t.Run("sync with a killed ApplicationMaster", func(t *testing.T) {
		table.Exec(t, "CREATE TABLE mirror LIKE "+table.Name, "INSERT INTO mirror SELECT * FROM "+table.Name,
			"UPDATE mirror SET id = id + 1000000000 ORDER BY id LIMIT 7")
		job := table.Job("", 2, nil)
		job.Writer = r.Named(table.Schema, "mirror", 0, table.Pool).Reader(rig.Params{"mode": "sync", "sync": rig.Params{"takeOver": true}})
		job.Writer.Name = "mysql"
		r.Hold(t)
		weft := r.Start(t, rig.Call{Args: []string{"submit", job.File(t), "--run-id", "synced", "-o", "json"}})
		killMaster(t, r, weft, "synced")
		r.Release(t)
		weft.Wait(t).Want(t, 0, `"inserted":7,"updated":0,"deleted":7,"unchanged":5993`)
		var name, want, got string
		err := errors.Join(table.Pool.QueryRow("CHECKSUM TABLE "+table.Name).Scan(&name, &want), table.Pool.QueryRow("CHECKSUM TABLE mirror").Scan(&name, &got))
		if err != nil || got != want {
			t.Errorf("the mirror has the checksum %s, want %s: %v", got, want, err)
		}
	})
}

// killMaster kills the ApplicationMaster of a run once it has a container.
func killMaster(t *testing.T, r *rig.Rig, weft *rig.Running, run string) {
	app := weft.Application(t, r, run)
	weft.Until(t, rig.Timeout, "the kill of the ApplicationMaster of "+app, func(context.Context) error {
		containers, masters, err := r.Programs(app)
		if err != nil || len(containers) == 0 || len(masters) == 0 {
			return errors.Join(err, errors.New("it has no container yet"))
		}
		return masters[0].Kill()
	})
}
