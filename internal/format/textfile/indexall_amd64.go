package textfile

import "golang.org/x/sys/cpu"

func indexChunks(dst []int32, data []byte, b byte) (n, at int) {
	if cpu.X86.HasAVX2 && cpu.X86.HasBMI1 && cpu.X86.HasPOPCNT {
		return indexChunksAVX2(dst, data, b)
	}
	return indexChunksGeneric(dst, data, b)
}

// indexChunksAVX2 is indexChunksGeneric in assembly. It may also change dst after index n.
//
//go:noescape
func indexChunksAVX2(dst []int32, data []byte, b byte) (n, at int)
