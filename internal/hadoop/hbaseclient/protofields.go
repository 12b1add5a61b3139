package hbaseclient

import "google.golang.org/protobuf/encoding/protowire"

// The library lacks a few small messages. These functions write and read their fields.

func appendField(dst []byte, number protowire.Number, value []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(dst, number, protowire.BytesType), value)
}

func appendNumber(dst []byte, number protowire.Number, value uint64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(dst, number, protowire.VarintType), value)
}

// fields returns the values of a repeated field of bytes or messages, as far as the message is well formed.
func fields(message []byte, want protowire.Number) [][]byte {
	var values [][]byte
	for {
		number, kind, size := protowire.ConsumeField(message)
		if size < 0 {
			return values
		}
		if number == want && kind == protowire.BytesType {
			value, _ := protowire.ConsumeBytes(message[protowire.SizeTag(number):size])
			values = append(values, value)
		}
		message = message[size:]
	}
}

// field returns the value of a field of bytes or a message; nil if it is missing.
func field(message []byte, number protowire.Number) []byte {
	if values := fields(message, number); len(values) > 0 {
		return values[0]
	}
	return nil
}
