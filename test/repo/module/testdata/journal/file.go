package journal

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// entry is one line of the file.
type entry struct {
	Table     string    `json:"table"`
	ID        int64     `json:"id"`
	Value     string    `json:"value,omitempty"`
	IsDeleted bool      `json:"deleted,omitempty"`
	At        time.Time `json:"at"`
	IsCommit  bool      `json:"commit,omitempty"`
}

// idOf returns the first line of a file.
func idOf(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	line, err := bufio.NewReader(file).ReadString('\n')
	return strings.TrimSpace(line), err
}

// eachEntry passes the complete lines between two offsets to visit, each with the offset after it. Offsets count the bytes
// after the first line, which must have the id.
func eachEntry(path, id string, from, until int64, visit func(e entry, line []byte, next int64) error) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	head, err := bufio.NewReader(file).ReadString('\n')
	if err == nil && strings.TrimSpace(head) != id {
		return &cdc.LostError{Why: "the file was replaced"}
	}
	lines := bufio.NewReader(io.NewSectionReader(file, int64(len(head))+from, until-from))
	for err == nil {
		var line []byte
		if line, err = lines.ReadBytes('\n'); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		var e entry
		if json.Unmarshal(line, &e) != nil {
			return &cdc.LostError{Why: fmt.Sprint("the file has no change at offset ", from)}
		}
		from += int64(len(line))
		err = visit(e, line, from)
	}
	return err
}
