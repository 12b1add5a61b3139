package rounds

import (
	"bytes"
	"io"
	"log/slog"
	"os"
)

// A log file above maxLogBytes is cut to its last keptLogBytes.
const maxLogBytes, keptLogBytes = 4 << 20, 1 << 20

// TrimLog keeps a log file from growing. It is called between rounds. Other logs than files have their own limits.
func TrimLog(to io.Writer, log *slog.Logger) {
	if file, ok := to.(*os.File); ok {
		if err := trim(file); err != nil {
			log.Warn("the log is not shortened", "err", err)
		}
	}
}

func trim(file *os.File) error {
	info, err := file.Stat()
	if err != nil || !info.Mode().IsRegular() || info.Size() <= maxLogBytes {
		return err
	}
	readable, err := os.Open(file.Name())
	if err != nil {
		return err
	}
	defer readable.Close()
	tail := make([]byte, keptLogBytes)
	if _, err := readable.ReadAt(tail, info.Size()-keptLogBytes); err != nil {
		return err
	}
	if err := file.Truncate(0); err != nil {
		return err
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return err
	}
	_, lines, _ := bytes.Cut(tail, []byte("\n"))
	_, err = file.Write(append([]byte("[earlier lines of this log were not kept]\n"), lines...))
	return err
}
