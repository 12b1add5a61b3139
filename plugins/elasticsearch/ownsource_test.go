//go:build long

package elasticsearch

import "testing"

func TestAppendOntoItsOwnIndex(t *testing.T) {
	s := firstServer(t)
	index := s.create(1, `{}`)
	s.put(index, `{"a":"x"}`)
	reader := s.side(index+"*", map[string]any{"column": []string{"a"}})
	copying(t, reader, s.side(index, nil), nil).run().Want(t, 2, "each row would be there twice")
}
