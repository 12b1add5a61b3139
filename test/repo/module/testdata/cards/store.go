package cards

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// card has the values of one row by their columns. NULL is left out.
type card map[string]string

// store is the folder. The key of a card is the name of its file.
type store string

const extension = ".json"

func (s store) path(name string) string { return filepath.Join(string(s), name) }

func (s store) keys() (keys []string, _ error) {
	files, err := os.ReadDir(string(s))
	for _, file := range files {
		if strings.HasSuffix(file.Name(), extension) {
			keys = append(keys, file.Name())
		}
	}
	return keys, unlessMissing(err)
}

// get returns nil for a missing card.
func (s store) get(key string) (c card, _ error) {
	text, err := os.ReadFile(s.path(key))
	if err == nil {
		err = json.Unmarshal(text, &c)
	}
	return c, unlessMissing(err)
}

func (s store) put(key string, c card) error {
	text, err := json.Marshal(c)
	if err != nil {
		return err
	}
	return s.replace(key, text)
}

// replace leaves the old file or the new one, also if the process is killed.
func (s store) replace(name string, text []byte) error {
	file, err := os.CreateTemp(string(s), ".new-")
	if err != nil {
		return err
	}
	_, err = file.Write(text)
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), s.path(name))
}

func unlessMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
