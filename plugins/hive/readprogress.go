package hive

import "github.com/weft-hadoop/weft/internal/files/filesource"

var _ filesource.MeasuredReader = (*partReader)(nil)

// Progress implements filesource.MeasuredReader. It counts bytes.
func (r *partReader) Progress() (done, total int64) {
	s := &r.split
	if s.starts == nil {
		s.starts = make([]int64, len(s.Parts)+1)
		for i, p := range s.Parts {
			bytes, _ := filesource.BytesOf(p.Files) // opening the part reports it
			s.starts[i+1] = s.starts[i] + bytes
		}
	}
	done, total = s.starts[r.at], s.starts[len(s.Parts)]
	if files, ok := r.files.Reader.(*filesource.Reader); ok && r.at < len(s.Parts) {
		read, size := files.Progress()
		done, total = done+read, total-(s.starts[r.at+1]-s.starts[r.at])+size
	}
	return done, total
}
