package mysql

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"regexp"
	"strings"
	"testing"
)

// loseSecondRow passes a connection on to the server, but blanks the row with the id 1 in statements.
func loseSecondRow(client net.Conn, address string) {
	defer client.Close()
	server, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer server.Close()
	go io.Copy(client, server)
	row := regexp.MustCompile(`,\(1,[^)]*\)`)
	for data := make([]byte, 1<<16); err == nil; {
		var n int
		if n, err = client.Read(data); err == nil {
			_, err = server.Write(row.ReplaceAllFunc(data[:n], func(found []byte) []byte { return bytes.Repeat([]byte(" "), len(found)) }))
		}
	}
}

// MySQL itself skips no row, but a proxy or another server with its protocol may.
func TestInsertedRowsAreCounted(t *testing.T) { onServers(t, testInsertedRowsAreCounted) }

func testInsertedRowsAreCounted(t *testing.T, s *schema, _ bool) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go loseSecondRow(client, s.db.Addr())
		}
	}()
	for _, mode := range []string{"insert", "replace"} {
		s.exec("CREATE TABLE " + mode + "s" + pair)
		l := s.start(mode, pairColumns(), fmt.Sprintf(`{"table": "%ss", "writeMode": %[1]q, "url": "jdbc:mysql://%s/%s?useSSL=false"}`, mode, listener.Addr(), s.name))
		if err := l.write(t.Context(), 0, 3, pairRow); !strings.Contains(fmt.Sprint(err), "confirmed 2 of 3 rows") {
			t.Errorf("%s: error %v", mode, err)
		}
	}
}
