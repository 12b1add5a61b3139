package checkpoint

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"hash/crc32"
	"sync"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// maxKeptBytes limits the memory for the kept plans of a job. That is enough for about 20,000 tables.
const maxKeptBytes = 24 << 20

// KeptPlans has what the runs of a job keep of each unchanged table. It only saves time, so a missing or damaged entry
// is no error. It is safe for concurrent use.
type KeptPlans struct {
	folder Folder
	file   string

	mu sync.Mutex
	// packed has the CRC-32 and the compressed JSON of each entry, by the name of its table.
	packed    map[string][]byte
	bytes     int
	isChanged bool
}

// KeptPlans reads the entries of a job that belong to the tables of a run.
func (r Root) KeptPlans(ctx context.Context, name string, tables []job.Table) *KeptPlans {
	k := &KeptPlans{packed: map[string][]byte{}}
	k.folder, k.file = r.entryOf(keptPlanStore, name)
	stored, err := get[map[string][]byte](ctx, k.folder, k.file)
	if err != nil {
		return k
	}
	for _, t := range tables {
		if entry := (*stored)[t.Name]; entry != nil {
			k.packed[t.Name] = entry
			k.bytes += len(entry)
		}
	}
	k.isChanged = len(k.packed) < len(*stored)
	return k
}

// Get reads the entry of a table, and reports whether there is an intact one.
func (k *KeptPlans) Get(table string, entry any) bool {
	k.mu.Lock()
	packed := k.packed[table]
	k.mu.Unlock()
	if len(packed) < crc32.Size || binary.BigEndian.Uint32(packed) != crc32.ChecksumIEEE(packed[crc32.Size:]) {
		return false
	}
	text, err := blockDecoder().DecodeAll(packed[crc32.Size:], nil)
	return err == nil && json.Unmarshal(text, entry) == nil
}

// Put replaces the entry of a table, if there is room for it.
func (k *KeptPlans) Put(table string, entry any) error {
	text, err := json.Marshal(entry)
	if err != nil {
		return err
	}
	packed := blockEncoder().EncodeAll(text, make([]byte, crc32.Size))
	binary.BigEndian.PutUint32(packed, crc32.ChecksumIEEE(packed[crc32.Size:]))
	k.mu.Lock()
	defer k.mu.Unlock()
	if bytes := k.bytes - len(k.packed[table]) + len(packed); bytes <= maxKeptBytes {
		k.packed[table], k.bytes, k.isChanged = packed, bytes, true
	}
	return nil
}

// Forget removes the entry of a table.
func (k *KeptPlans) Forget(table string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if packed, ok := k.packed[table]; ok {
		delete(k.packed, table)
		k.bytes, k.isChanged = k.bytes-len(packed), true
	}
}

// Store replaces the file if an entry has changed. No other call may run meanwhile.
func (k *KeptPlans) Store(ctx context.Context) error {
	if !k.isChanged {
		return nil
	}
	if err := fsys.MkdirAll(ctx, k.folder.FS, k.folder.Dir, dirPerm); err != nil {
		return err
	}
	return k.folder.put(ctx, k.file, k.packed)
}
