package parquetfile

import "github.com/parquet-go/parquet-go/format"

// These types are the parts of the package format's footer that weft writes. Its own cannot leave out the statistics of
// a chunk: it would write that the chunk has no NULL.
type (
	fileMeta struct {
		Version          int32                  `thrift:"1,required"`
		Schema           []format.SchemaElement `thrift:"2,required"`
		NumRows          int64                  `thrift:"3,required"`
		RowGroups        []groupMeta            `thrift:"4,required"`
		KeyValueMetadata []format.KeyValue      `thrift:"5,optional"`
		CreatedBy        string                 `thrift:"6,optional"`
		ColumnOrders     []format.ColumnOrder   `thrift:"7,optional"`
	}
	groupMeta struct {
		Columns             []chunkPlace `thrift:"1,required"`
		TotalByteSize       int64        `thrift:"2,required"`
		NumRows             int64        `thrift:"3,required"`
		FileOffset          int64        `thrift:"5,optional"`
		TotalCompressedSize int64        `thrift:"6,optional"`
		Ordinal             int16        `thrift:"7,optional,writezero"`
	}
	chunkPlace struct {
		FileOffset int64     `thrift:"2,required"`
		MetaData   chunkMeta `thrift:"3,optional"`
	}
	chunkMeta struct {
		Type                  format.Type                `thrift:"1,required"`
		Encoding              []format.Encoding          `thrift:"2,required"`
		PathInSchema          []string                   `thrift:"3,required"`
		Codec                 format.CompressionCodec    `thrift:"4,required"`
		NumValues             int64                      `thrift:"5,required"`
		TotalUncompressedSize int64                      `thrift:"6,required"`
		TotalCompressedSize   int64                      `thrift:"7,required"`
		DataPageOffset        int64                      `thrift:"9,required"`
		DictionaryPageOffset  int64                      `thrift:"11,optional"`
		Statistics            *format.Statistics         `thrift:"12,optional"`
		EncodingStats         []format.PageEncodingStats `thrift:"13,optional"`
	}
)
