//go:build !amd64

package textfile

func indexChunks(dst []int32, data []byte, b byte) (n, at int) {
	return indexChunksGeneric(dst, data, b)
}
