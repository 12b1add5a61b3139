package versions

import (
	"strconv"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/team"
)

func TestOnlyTheNewestVersionsStay(t *testing.T) {
	s := &Store{Folder: team.Folder{Jobs: t.TempDir()}}
	var old []byte
	for number := 1; number <= kept+2; number++ {
		text := []byte(strconv.Itoa(number))
		if err := s.Replace("daily/a.json", old, "editor", func() ([]byte, error) { return text, nil }); err != nil {
			t.Fatal(err)
		}
		old = text
	}
	numbers, err := s.Numbers("daily/a.json")
	if len(numbers) != kept || numbers[0] != kept+2 {
		t.Fatalf("the versions are %v: %v", numbers, err)
	}
	if oldest, err := s.Get("daily/a.json", numbers[kept-1]); string(oldest.Text) != "3" || oldest.Author != "editor" {
		t.Errorf("the oldest version is %+v: %v", oldest, err)
	}
}
