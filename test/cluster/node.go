package cluster

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// nodeLimit bounds the installation of packages from npm.
const nodeLimit = 10 * time.Minute

// NodeModules returns a cached folder node_modules with the packages of a folder's package.json and
// package-lock.json. npm uses its configured registry, and runs no script of a package.
func NodeModules(ctx context.Context, folder string) (string, error) {
	if err := refuseInShort("Node.js"); err != nil {
		return "", err
	}
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	if err := install(ctx, cache, tool{"npm", "npm"}); err != nil {
		return "", err
	}
	lists := map[string][]byte{"package.json": nil, "package-lock.json": nil}
	for name := range lists {
		if lists[name], err = os.ReadFile(filepath.Join(folder, name)); err != nil {
			return "", fmt.Errorf("read the list of packages: %w", err)
		}
	}
	dir, err := cachedFolder(ctx, cache, "node-"+shortHash(string(lists["package-lock.json"])), nodeLimit, func(ctx context.Context, dir string) error {
		for name, content := range lists {
			if err := os.WriteFile(filepath.Join(dir, name), content, 0o644); err != nil {
				return err
			}
		}
		_, err := commandOutput(ctx, dir, os.Environ(), "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund")
		return err
	})
	return filepath.Join(dir, "node_modules"), err
}
