package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// airflowLimit is how long Airflow may take to start: 20 s on an idle machine.
const airflowLimit = 8 * time.Minute

// Airflow is a scheduler with a local executor, a DAG processor and an API server on loopback. They have weft's provider.
// Everybody may use the API.
type Airflow struct {
	url, token string
	env        []string
	box        *sandbox
}

// StartAirflow starts an Airflow. provider is the folder scripts/airflow, and env has more variables for all processes.
// dags has the text of each DAG file by its name. The caller must Close.
func StartAirflow(ctx context.Context, provider string, dags map[string]string, env ...string) (*Airflow, error) {
	box, err := newSandbox("airflow")
	if err != nil {
		return nil, fmt.Errorf("start airflow: %w", err)
	}
	a := &Airflow{box: box}
	if err := a.bringUp(ctx, provider, dags, env); err != nil {
		return nil, fmt.Errorf("start airflow: %w", errors.Join(err, a.Close()))
	}
	return a, nil
}

func (a *Airflow) bringUp(ctx context.Context, provider string, dags map[string]string, env []string) error {
	if err := a.configure(ctx, provider, env); err != nil {
		return err
	}
	for name, text := range dags {
		if err := a.WriteDAG(name, text); err != nil {
			return err
		}
	}
	if err := a.Shell(ctx, "airflow db migrate"); err != nil {
		return err
	}
	// The server of the scheduler's logs would listen on all addresses.
	for _, command := range []string{"api-server", "dag-processor", "scheduler --skip-serve-logs"} {
		name, _, _ := strings.Cut(command, " ")
		if err := a.box.newProcess(name, []string{"/bin/sh", "-c", "exec airflow " + command}, a.env).start(); err != nil {
			return err
		}
	}
	return awaitJVM(ctx, airflowLimit, "airflow in "+a.box.dir, func(ctx context.Context) error {
		for _, p := range a.box.procs {
			if err := p.alive(); err != nil {
				return err
			}
		}
		var login struct {
			Token string `json:"access_token"`
		}
		err := a.send(ctx, http.MethodGet, "/auth/token", nil, &login)
		a.token = login.Token
		return err
	})
}

// configure makes the environment, the command airflow, and the metadata by which Airflow finds the provider.
func (a *Airflow) configure(ctx context.Context, provider string, env []string) error {
	provider, err := filepath.Abs(provider)
	if err != nil {
		return err
	}
	python, err := Python(ctx, filepath.Join(provider, "requirements.txt"))
	if err != nil {
		return err
	}
	port, err := a.box.ports.take()
	if err != nil {
		return err
	}
	a.url = fmt.Sprintf("http://127.0.0.1:%d", port)
	a.env = slices.Concat([]string{
		"PATH=" + a.box.path("bin") + ":" + os.Getenv("PATH"),
		"HOME=" + a.box.dir,
		"AIRFLOW_HOME=" + a.box.dir,
		"LANG=C.UTF-8",
		"PYTHONPATH=" + filepath.Join(provider, "src") + ":" + a.box.path("installed"),
		"PYTHONPYCACHEPREFIX=" + filepath.Join(filepath.Dir(python), "..", "compiled"), // not beside the sources
		"OTEL_SDK_DISABLED=true",
		"AIRFLOW__API__HOST=127.0.0.1",
		"AIRFLOW__API__PORT=" + strconv.Itoa(port),
		"AIRFLOW__API__BASE_URL=" + a.url,
		"AIRFLOW__CORE__SIMPLE_AUTH_MANAGER_ALL_ADMINS=True",
		"AIRFLOW__CORE__HOSTNAME_CALLABLE=socket.gethostname",
		"AIRFLOW__CORE__LOAD_EXAMPLES=False",
		"AIRFLOW__CORE__DAGS_ARE_PAUSED_AT_CREATION=False",
		"AIRFLOW__CORE__PARALLELISM=2",
		"AIRFLOW__CORE__DEFAULT_TASK_RETRY_DELAY=1",
		"AIRFLOW__CORE__MIN_SERIALIZED_DAG_UPDATE_INTERVAL=0",
		"AIRFLOW__CORE__DAGBAG_IMPORT_TIMEOUT=180",
		"AIRFLOW__DAG_PROCESSOR__DAG_FILE_PROCESSOR_TIMEOUT=180",
		"AIRFLOW__WORKERS__EXECUTION_API_TIMEOUT=60",
		"AIRFLOW__WORKERS__MIN_HEARTBEAT_INTERVAL=2",
	}, env)
	if err := a.box.mkdirs("log", "bin", "dags", "installed"); err != nil {
		return err
	}
	if err := os.WriteFile(a.box.path("bin", "airflow"), fmt.Appendf(nil, "#!/bin/sh\nexec '%s' -m airflow \"$@\"\n", python), 0o755); err != nil {
		return err
	}
	const install = "import sys, flit_core.buildapi as b; b.prepare_metadata_for_build_wheel(sys.argv[1])"
	_, err = commandOutput(ctx, provider, a.env, python, "-c", install, a.box.path("installed"))
	return err
}

// WriteDAG creates or replaces a DAG file.
func (a *Airflow) WriteDAG(name, text string) error {
	next := a.box.path("next-dag")
	return errors.Join(os.WriteFile(next, []byte(text), 0o644), os.Rename(next, a.box.path("dags", name)))
}

// Shell runs a command line in which the command airflow belongs to this Airflow.
func (a *Airflow) Shell(ctx context.Context, line string) error {
	_, err := commandOutput(ctx, a.box.dir, a.box.markedEnv(a.env), "/bin/sh", "-c", line)
	return err
}

// Call sends a request to a path below /api/v2. body and answer are JSON, and may be nil.
func (a *Airflow) Call(ctx context.Context, method, path string, body, answer any) error {
	return a.send(ctx, method, "/api/v2"+path, body, answer)
}

func (a *Airflow) send(ctx context.Context, method, path string, body, answer any) error {
	text, err := json.Marshal(body)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, method, a.url+path, bytes.NewReader(text))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	if a.token != "" {
		req.Header.Set("Authorization", "Bearer "+a.token)
	}
	resp, err := loopback.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if text, err = io.ReadAll(resp.Body); err != nil {
		return err
	}
	if resp.StatusCode/100 != 2 {
		return fmt.Errorf("airflow %s %s: %s: %s", method, path, resp.Status, text)
	}
	if answer == nil {
		return nil
	}
	return json.Unmarshal(text, answer)
}

// TaskLog returns the log of one try of a task. Each line is a JSON object.
func (a *Airflow) TaskLog(dag, run, task string, try int) (string, error) {
	text, err := os.ReadFile(a.box.path("logs", "dag_id="+dag, "run_id="+run, "task_id="+task, fmt.Sprintf("attempt=%d.log", try)))
	return string(text), err
}

// Errors returns the last errors in the logs of the processes.
func (a *Airflow) Errors() string { return a.box.lastErrors() }

// Close ends all processes and removes their files.
func (a *Airflow) Close() error {
	if err := a.box.close(); err != nil {
		return fmt.Errorf("close airflow: %w", err)
	}
	return nil
}
