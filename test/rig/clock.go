package rig

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// wrongClock is inserted after rightClock, the first line of time.Now. It sets the clock back in containers, and
// forward in the client and the ApplicationMaster (container 1). Durations stay correct.
const (
	rightClock = "func Now() Time {\n\tsec, nsec, mono := runtimeNow()"
	wrongClock = `; sec += %[1]d; if id, _ := syscall.Getenv("CONTAINER_ID"); id != "" && id[len(id)-1] != '1' { sec -= 2 * %[1]d }`
)

// wrongClocks compiles package time with wrongClock. It returns a file for the linker's flag -importcfg, which names that
// package and the usual other ones. An overlay for the whole build would compile all libraries again. The linker accepts the
// exchange because no declaration of the package changes or moves.
func wrongClocks(ctx context.Context, dir, tags string, skew time.Duration) (string, error) {
	folder, err := goCommand(ctx, "list", "-f", "{{.Dir}}", "time")
	if err != nil {
		return "", err
	}
	source, changed := filepath.Join(strings.TrimSpace(folder), "time.go"), filepath.Join(dir, "time.go")
	text, err := os.ReadFile(source)
	if err != nil {
		return "", err
	}
	if !strings.Contains(string(text), rightClock) {
		return "", errors.New("time.Now is not as it was")
	}
	wrong := strings.NewReplacer(rightClock, rightClock+fmt.Sprintf(wrongClock, int(skew.Seconds())),
		"\npackage time\n", "\npackage time; import \"syscall\"\n").Replace(string(text))
	overlay, config := filepath.Join(dir, "overlay.json"), filepath.Join(dir, "importcfg")
	replace, err := json.Marshal(map[string]map[string]string{"Replace": {source: changed}})
	if err := errors.Join(err, os.WriteFile(changed, []byte(wrong), 0o600), os.WriteFile(overlay, replace, 0o600)); err != nil {
		return "", err
	}
	const line = "{{if .Export}}packagefile {{.ImportPath}}={{.Export}}{{end}}"
	usual, err := goCommand(ctx, "list", "-tags", tags, "-export", "-deps", "-f", `{{if ne .ImportPath "time"}}`+line+"{{end}}", mainPackage)
	if err != nil {
		return "", err
	}
	own, err := goCommand(ctx, "list", "-overlay", overlay, "-export", "-f", line, "time")
	if err != nil {
		return "", err
	}
	return config, os.WriteFile(config, []byte(usual+own), 0o600)
}
