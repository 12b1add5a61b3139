// Package versions keeps the earlier texts of a team's jobs, each with its author and its time.
// It also notices a text that was changed on the disk, so an editor can go back to any of them.
package versions

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/client/internal/team"
)

// Version is one text of a job file.
type Version struct {
	Number int       `json:"number"`
	Time   time.Time `json:"time"`
	// Author is empty for a text that the server has found on the disk.
	Author string `json:"author,omitempty"`
	// Text may have secrets.
	Text []byte `json:"text"`
}

// kept is the number of versions of one job.
const kept = 100

// Store has the versions of all jobs. It is safe for concurrent use.
type Store struct {
	Folder team.Folder
	mu     sync.Mutex
}

func (s *Store) path(file string, number int) string {
	return s.Folder.Path("versions", team.NameFor(file), strconv.Itoa(number))
}

// Numbers returns the numbers of a file's versions, the newest first.
func (s *Store) Numbers(file string) (numbers []int, _ error) {
	entries, err := os.ReadDir(s.Folder.Path("versions", team.NameFor(file)))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, e := range entries {
		if n, err := strconv.Atoi(e.Name()); err == nil {
			numbers = append(numbers, n)
		}
	}
	slices.Sort(numbers)
	slices.Reverse(numbers)
	return numbers, nil
}

// Get returns a version. Its Number is 0 if there is none.
func (s *Store) Get(file string, number int) (Version, error) {
	return team.Read[Version](s.path(file, number))
}

// Newest returns the last version of a file, also of a deleted one. Its Number is 0 if there is none.
func (s *Store) Newest(file string) (Version, error) {
	numbers, err := s.Numbers(file)
	if len(numbers) == 0 {
		return Version{}, err
	}
	return s.Get(file, numbers[0])
}

// AddFromDisk stores the text that a file has now, unless the newest version has it.
func (s *Store) AddFromDisk(file string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	text, err := os.ReadFile(filepath.Join(s.Folder.Jobs, file))
	if err != nil {
		return err
	}
	return s.add(file, text, "")
}

// Replace calls save, which replaces the old text of a file and returns the new one. It keeps both. No AddFromDisk can come
// in between, and take the new text for one without an author. old is nil for a new file.
func (s *Store) Replace(file string, old []byte, author string, save func() ([]byte, error)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	text, err := save()
	if err == nil && old != nil { // only now it is certain that the file had this text
		err = s.add(file, old, "")
	}
	if err != nil {
		return err
	}
	return s.add(file, text, author)
}

// Move gives the versions of a file to another name. They follow those of a deleted job of that name. It may be repeated after an error.
func (s *Store) Move(from, to string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	numbers, err := s.Numbers(from)
	if err != nil {
		return err
	}
	for _, number := range slices.Backward(numbers) {
		version, err := s.Get(from, number)
		if err == nil {
			err = s.addVersion(to, version)
		}
		if err == nil {
			err = os.Remove(s.path(from, number))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) add(file string, text []byte, author string) error {
	return s.addVersion(file, Version{Time: time.Now().UTC(), Author: author, Text: text})
}

// addVersion gives a version the next number, unless the newest one has its text.
func (s *Store) addVersion(file string, next Version) error {
	numbers, err := s.Numbers(file)
	if err != nil {
		return err
	}
	var newest Version
	if len(numbers) > 0 {
		newest, err = s.Get(file, numbers[0])
		if err != nil || bytes.Equal(newest.Text, next.Text) {
			return err
		}
	}
	next.Number = newest.Number + 1
	if err := team.Write(s.path(file, next.Number), next); err != nil {
		return err
	}
	for _, old := range numbers[min(len(numbers), kept-1):] {
		err = errors.Join(err, os.Remove(s.path(file, old)))
	}
	return err
}
