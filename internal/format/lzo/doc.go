// Package lzo compresses and decompresses blocks of LZO1X, as ORC and lzop have them. It is weft's own code, because
// the original library and its ports are under the GPL.
package lzo
