package checkpoint

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"sort"

	"github.com/klauspost/compress/s2"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/upgrade"
	"github.com/weft-hadoop/weft/plugins"
)

// plan.json has the splits last, each on a line of its own. So a container reads only the first line, and a
// master never holds all splits in their decoded form.
const (
	splitsBegin = `,"splits":[`
	splitsEnd   = `]}`
)

// Splits holds the splits of a plan in little memory. It is safe for concurrent use.
type Splits struct {
	rows   []int64
	groups []splitGroup
	tail   []byte // the lines of the splits after the groups
	buffer []byte // for compressing a group
	bytes  int    // of all lines
}

// splitGroup has the compressed lines of the splits before the id end, from the end of the group before it.
type splitGroup struct {
	end   int
	lines []byte
}

// groupBytes is the size of the lines of a group. At decompresses them for each split.
const groupBytes = 4 << 10

// PackSplits packs splits whose ids are their indexes.
func PackSplits(splits []plugins.Split) (*Splits, error) {
	all := new(Splits)
	for i := range splits {
		line, err := json.Marshal(&splits[i])
		if err != nil {
			return nil, fmt.Errorf("encode split %d: %w", i, err)
		}
		all.add(line, splits[i].Rows)
	}
	return all, nil
}

func (s *Splits) add(line []byte, rows int64) {
	s.rows, s.tail, s.bytes = append(s.rows, rows), append(append(s.tail, line...), '\n'), s.bytes+len(line)+1
	if len(s.tail) >= groupBytes {
		s.buffer = s2.EncodeSnappy(s.buffer[:cap(s.buffer)], s.tail)
		s.groups, s.tail = append(s.groups, splitGroup{end: len(s.rows), lines: slices.Clone(s.buffer)}), s.tail[:0]
	}
}

// Len returns the number of splits.
func (s *Splits) Len() int { return len(s.rows) }

// Rows returns the estimated rows of a split. It is much faster than At.
func (s *Splits) Rows(id int) int64 { return s.rows[id] }

// At returns a split.
func (s *Splits) At(id int) (split plugins.Split) {
	group, first := sort.Search(len(s.groups), func(i int) bool { return s.groups[i].end > id }), 0
	if group > 0 {
		first = s.groups[group-1].end
	}
	var line []byte
	for rest := s.lines(group); first <= id; first++ {
		line, rest, _ = bytes.Cut(rest, []byte{'\n'})
	}
	return *must(&split, json.Unmarshal(line, &split)) // it was checked when it was added
}

// lines returns those of a group. The tail counts as the last one.
func (s *Splits) lines(group int) []byte {
	if group == len(s.groups) {
		return s.tail
	}
	return must(s2.Decode(nil, s.groups[group].lines))
}

// PutPlan stores the plan once. On fs.ErrExist, use the plan that another generation has stored.
func (f Folder) PutPlan(ctx context.Context, p *job.Plan) error {
	splits, err := PackSplits(p.Splits)
	if err != nil {
		return err
	}
	return f.PutPackedPlan(ctx, p, splits)
}

// PutPackedPlan is PutPlan with other splits than those of the plan.
func (f Folder) PutPackedPlan(ctx context.Context, p *job.Plan, splits *Splits) error {
	data, err := encodePlan(p, splits)
	if err != nil {
		return err
	}
	return f.putPlan(ctx, data)
}

// PutPlan is PutPackedPlan for the folder of the journal. It may also return ErrFenced.
func (j *Journal) PutPlan(ctx context.Context, p *job.Plan, splits *Splits) error {
	data, err := encodePlan(p, splits)
	if err != nil {
		return err
	}
	if isStored, err := j.share(ctx, planName, data); isStored || err != nil {
		return err
	}
	return j.folder.putPlan(ctx, data)
}

func encodePlan(p *job.Plan, splits *Splits) ([]byte, error) {
	head, err := json.Marshal(struct {
		*job.Plan
		Splits []plugins.Split `json:"splits,omitempty"` // hides those of the plan
	}{Plan: p})
	if err != nil {
		return nil, fmt.Errorf("encode %s: %w", planName, err)
	}
	data := make([]byte, 0, len(head)+len(splitsBegin)+splits.bytes+splits.Len()+len(splitsEnd)+2)
	data = append(append(data, head[:len(head)-1]...), splitsBegin...)
	separator := "\n"
	for group := range len(splits.groups) + 1 {
		for line := range bytes.Lines(splits.lines(group)) {
			data, separator = append(append(data, separator...), line[:len(line)-1]...), ",\n"
		}
	}
	return append(data, "\n"+splitsEnd+"\n"...), nil
}

func (f Folder) putPlan(ctx context.Context, data []byte) error {
	name := path.Join(f.Dir, planName)
	if f.IsOnObjectStore() {
		return fsys.WriteFileOnce(ctx, f.FS, name, data, filePerm)
	}
	return fsys.WriteAndRename(ctx, f.FS, name, data, filePerm, f.FS.RenameNoReplace) // the caller has just found no plan
}

// Plan returns the run's plan; fs.ErrNotExist if there is none yet.
func (f Folder) Plan(ctx context.Context) (*job.Plan, error) {
	p, err := get[job.Plan](ctx, f, planName)
	if err == nil {
		upgrade.KeepPlannedConversions(p.ToolSessions, p.Columns, p.Target)
	}
	return p, err
}

// PlanWithoutSplits is Plan, but does not read the splits.
func (f Folder) PlanWithoutSplits(ctx context.Context) (*job.Plan, error) {
	return f.readPlan(ctx, func(io.Reader) error { return nil })
}

// PackedPlan is Plan, but returns the splits beside it.
func (f Folder) PackedPlan(ctx context.Context) (p *job.Plan, splits *Splits, err error) {
	p, err = f.readPlan(ctx, func(lines io.Reader) (err error) {
		splits, err = readSplits(lines)
		return err
	})
	return p, splits, err
}

// readPlan returns the plan without splits. Before that it calls then with the lines of the splits.
func (f Folder) readPlan(ctx context.Context, then func(io.Reader) error) (_ *job.Plan, err error) {
	name := path.Join(f.Dir, planName)
	file, err := f.openPlan(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	head, lines, err := readPlanHead(file)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	p := new(job.Plan)
	if err := json.Unmarshal(head, p); err != nil {
		return nil, fmt.Errorf("read %s: %w: %w", name, ErrCorrupt, err)
	}
	if err := then(lines); err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	upgrade.KeepPlannedConversions(p.ToolSessions, p.Columns, p.Target)
	return p, nil
}

// readPlanHead returns the JSON of a plan without its splits, and a reader of their lines.
func readPlanHead(file io.Reader) (head []byte, splits io.Reader, _ error) {
	lines := bufio.NewReaderSize(file, readBytes)
	first, err := lines.ReadBytes('\n')
	if head, ok := bytes.CutSuffix(first, []byte(splitsBegin+"\n")); ok {
		return append(head, '}'), lines, nil
	}
	if err != nil && err != io.EOF {
		return nil, nil, err
	}
	rest, err := io.ReadAll(lines)
	if err != nil {
		return nil, nil, err
	}
	plan, err := upgrade.PlanInLines(append(first, rest...))
	if err != nil {
		return nil, nil, fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	head, rest, _ = bytes.Cut(plan, []byte(splitsBegin+"\n"))
	return append(head, '}'), bytes.NewReader(rest), nil
}

func (f Folder) openPlan(ctx context.Context) (io.ReadCloser, error) {
	file, err := f.FS.Open(ctx, path.Join(f.Dir, planName))
	if err == nil {
		return file, nil
	}
	data, err := f.readShared(ctx, planName, err)
	return io.NopCloser(bytes.NewReader(data)), err
}

func readSplits(from io.Reader) (*Splits, error) {
	all, lines := new(Splits), bufio.NewScanner(from)
	lines.Buffer(make([]byte, readBytes), int(maxFileBytes))
	for lines.Scan() && lines.Err() == nil { // after an error, the last line may be incomplete
		if string(lines.Bytes()) == splitsEnd {
			return all, nil
		}
		line := bytes.TrimSuffix(lines.Bytes(), []byte{','})
		var split plugins.Split
		if !skimSplit(line, &split) {
			var decoded plugins.Split
			if err := json.Unmarshal(line, &decoded); err != nil {
				return nil, fmt.Errorf("%w: split %d: %w", ErrCorrupt, all.Len(), err)
			}
			split = decoded
		}
		if split.ID != all.Len() {
			return nil, fmt.Errorf("%w: split %d has the id %d", ErrCorrupt, all.Len(), split.ID)
		}
		all.add(line, split.Rows)
	}
	if err := lines.Err(); err != nil {
		return nil, err
	}
	return nil, fmt.Errorf("%w: it ends after %d splits", ErrCorrupt, all.Len())
}
