package diag

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"unicode/utf16"
)

// MaxFileBytes bounds a job file.
const MaxFileBytes = 8 << 20

// ReadAtMost is os.ReadFile with a size limit, because a user may name a huge file or an
// endless device.
func ReadAtMost(path string, limitBytes int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, limitBytes+1))
	if err == nil && int64(len(text)) > limitBytes {
		err = fmt.Errorf("it is larger than the limit of %d bytes", limitBytes)
	}
	return text, err
}

// Cause returns the error without its path, which the message already has.
func Cause(err error) string {
	if pathError, ok := errors.AsType[*fs.PathError](err); ok {
		return pathError.Err.Error()
	}
	return err.Error()
}

// PlainText converts a file to UTF-8 without a byte order mark. If it has only CR line ends,
// they become LF.
func PlainText(data []byte) []byte {
	text := ToUTF8(data)
	if !bytes.Contains(text, []byte("\n")) {
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	return text
}

// ToUTF8 removes a byte order mark and decodes UTF-16. Windows editors may write UTF-16
// without the mark. Then one of the first two bytes is 0, because the text begins with
// ASCII. Other data is unchanged.
func ToUTF8(data []byte) []byte {
	var order binary.ByteOrder = binary.LittleEndian
	switch {
	case bytes.HasPrefix(data, []byte("\xef\xbb\xbf")):
		return data[3:]
	case bytes.HasPrefix(data, []byte("\xff\xfe")):
		data = data[2:]
	case bytes.HasPrefix(data, []byte("\xfe\xff")):
		order, data = binary.BigEndian, data[2:]
	case len(data) > 1 && data[0] != 0 && data[1] == 0:
	case len(data) > 1 && data[0] == 0 && data[1] != 0:
		order = binary.BigEndian
	default:
		return data
	}
	units := make([]uint16, 0, len(data)/2+1)
	for ; len(data) > 1; data = data[2:] {
		units = append(units, order.Uint16(data))
	}
	if len(data) > 0 {
		units = append(units, 0xfffd) // half a character: the file is truncated
	}
	return []byte(string(utf16.Decode(units)))
}
