package textfile

import "io"

// Output is a text file being written. It is the opposite of [Text].
//
//	UTF-8 -> character set -> compress -> file
type Output struct {
	charset Charset
	coded   []byte     // text in charset
	zip     Compressor // nil for none
	file    io.Writer
}

// NewOutput begins a file with its byte order mark, if charset has one, and with head. zip
// may be nil, and is used by one file at a time.
func NewOutput(file io.Writer, charset Charset, zip Compressor, head []byte) (*Output, error) {
	o := &Output{charset: charset, zip: zip, file: file}
	if zip != nil {
		if err := zip.Reset(file); err != nil {
			return nil, err
		}
		o.file = zip
	}
	if _, err := io.WriteString(o.file, charset.Mark()); err != nil {
		return nil, err
	}
	_, err := o.Write(head)
	return o, err
}

// Write implements io.Writer. text is UTF-8.
func (o *Output) Write(text []byte) (int, error) {
	if o.charset.IsUTF8() {
		return o.file.Write(text)
	}
	var err error
	if o.coded, err = o.charset.Append(o.coded[:0], text); err != nil {
		return 0, err
	}
	if _, err := o.file.Write(o.coded); err != nil {
		return 0, err
	}
	return len(text), nil
}

// Close ends the compressed data. It leaves the file open.
func (o *Output) Close() error {
	if o.zip == nil {
		return nil
	}
	return o.zip.Close()
}
