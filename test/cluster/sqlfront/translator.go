package sqlfront

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"

	"github.com/weft-hadoop/weft/test/cluster"
)

var (
	//go:embed requirements.txt
	requirements string
	//go:embed translate.py
	translateScript string
)

// Untranslatable is the error of a statement for which the rules raised an exception.
type Untranslatable struct {
	// Message is "<class of the exception>: <its text>".
	Message string
}

// Error implements error.
func (e *Untranslatable) Error() string { return e.Message }

// translator is the Python process. It ends when its standard input does.
type translator struct {
	dir string
	cmd *exec.Cmd

	mu    sync.Mutex
	in    io.WriteCloser
	out   *json.Decoder
	known map[string]translation
}

type translation struct {
	Result json.RawMessage
	Error  string
}

func startTranslator(ctx context.Context, rules string) (*translator, error) {
	dir, err := os.MkdirTemp("", "weft-sqlglot-")
	if err != nil {
		return nil, err
	}
	t := &translator{dir: dir, known: make(map[string]translation)}
	if err := t.start(ctx, rules); err != nil {
		return nil, errors.Join(fmt.Errorf("start sqlglot: %w", err), os.RemoveAll(dir))
	}
	return t, nil
}

func (t *translator) start(ctx context.Context, rules string) error {
	for name, text := range map[string]string{"requirements.txt": requirements, "translate.py": translateScript, "rules.py": rules} {
		if err := os.WriteFile(filepath.Join(t.dir, name), []byte(text), 0o644); err != nil {
			return err
		}
	}
	python, err := cluster.Python(ctx, filepath.Join(t.dir, "requirements.txt"))
	if err != nil {
		return err
	}
	t.cmd = exec.Command(python, "-E", "-X", "utf8", filepath.Join(t.dir, "translate.py"))
	t.cmd.Stderr = os.Stderr
	if t.in, err = t.cmd.StdinPipe(); err != nil {
		return err
	}
	out, err := t.cmd.StdoutPipe()
	if err != nil {
		return err
	}
	t.out = json.NewDecoder(out)
	return t.cmd.Start()
}

// Translate calls the function translate of the rules and decodes its result as JSON.
// Each text is translated only once.
func (t *translator) Translate(sql string, result any) error {
	answer, err := t.ask(sql)
	switch {
	case err != nil:
		return fmt.Errorf("ask sqlglot: %w", err)
	case answer.Error != "":
		return &Untranslatable{answer.Error}
	}
	return json.Unmarshal(answer.Result, result)
}

func (t *translator) ask(sql string) (translation, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	answer, ok := t.known[sql]
	if ok {
		return answer, nil
	}
	if err := json.NewEncoder(t.in).Encode(sql); err != nil {
		return answer, err
	}
	if err := t.out.Decode(&answer); err != nil {
		return answer, err
	}
	t.known[sql] = answer
	return answer, nil
}

func (t *translator) close() error {
	return errors.Join(t.in.Close(), t.cmd.Wait(), os.RemoveAll(t.dir))
}
