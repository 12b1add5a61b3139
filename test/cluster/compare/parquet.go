package compare

import (
	"bytes"
	"context"
	_ "embed"
	"fmt"
	"io"
	"os/exec"
)

//go:embed parquet.py
var parquetScript string

// Parquet shows a folder of Parquet files as text files, for Options with Escape and EscapeCRLF. Apache Arrow reads them.
// It knows integers, decimals, texts, dates, and timestamps without a fraction.
type Parquet struct {
	Folder
	// Python is an interpreter that has pyarrow.
	Python string
}

// Open implements Folder.
func (p Parquet) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	file, err := p.Folder.Open(ctx, name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	var text, problems bytes.Buffer
	cmd := exec.CommandContext(ctx, p.Python, "-c", parquetScript)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = file, &text, &problems
	if err := cmd.Run(); err != nil {
		return nil, fmt.Errorf("read %s with pyarrow: %w: %s", name, err, &problems)
	}
	return io.NopCloser(&text), nil
}
