// Package elasticsearch reads and writes indices of Elasticsearch 6 to 9 and OpenSearch 1
// to 3 over HTTP. docs/systems/elasticsearch.md is its page in the manual.
//
//	read    split.go -> cursor.go (pages of hits) -> readahead.go -> decoder.go -> Batch
//	write   Batch -> encoder.go (bulk lines) -> sender.go -> bulk.go (one answer for each row)
//	once    mapping.go (columns), prepare.go (index, template), commit.go, fastload.go
//
// # Guarantees
//
//   - A split is one shard, or a slice of one. It is read as of one moment. An answer
//     that lacks a shard is an error, never the end of the data.
//   - A position is a sequence number (_seq_no), which survives merges, restarts and
//     failovers. The reader refuses to resume if documents before it have changed.
//   - Write returns when the server has answered for each document. A document is sent
//     again until it is stored or refused for its own content.
//   - The index is a keyed store. With ids from columns a repeated unit changes nothing.
package elasticsearch
