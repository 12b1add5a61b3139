package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// pythonLimit bounds the installation of the packages of a Python environment.
const pythonLimit = 15 * time.Minute

// pythonProgram has the version of the file .python-version. PyIceberg and thrift have no build for Python 3.15 yet.
const pythonProgram = "python3.14"

// Python returns the interpreter of a cached virtual environment. requirements must list every package with its
// version. pip uses its configured index.
func Python(ctx context.Context, requirements string) (string, error) {
	if err := refuseInShort("Python"); err != nil {
		return "", err
	}
	list, err := os.ReadFile(requirements)
	if err != nil {
		return "", fmt.Errorf("read the list of packages: %w", err)
	}
	return pythonWith(ctx, list)
}

func pythonWith(ctx context.Context, list []byte) (string, error) {
	if err := refuseInShort("Python"); err != nil {
		return "", err
	}
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	python := tool{program: pythonProgram}.find()
	if python == "" {
		return "", errors.New("the tests install their Python packages with " + pythonProgram + ": put that program into PATH")
	}
	dir, err := cachedFolder(ctx, cache, "python-"+shortHash(pythonProgram+string(list)), pythonLimit, func(ctx context.Context, dir string) error {
		if _, err := commandOutput(ctx, dir, os.Environ(), python, "-m", "venv", dir); err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, "requirements.txt"), list, 0o644); err != nil {
			return err
		}
		_, err := commandOutput(ctx, dir, os.Environ(), filepath.Join(dir, "bin", "python"), "-m", "pip", "install", "--quiet",
			"--no-deps", "--no-compile", "--only-binary", ":all:", "-r", "requirements.txt")
		return err
	})
	return filepath.Join(dir, "bin", "python"), err
}
