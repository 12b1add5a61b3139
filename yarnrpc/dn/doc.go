// Package dn speaks the data transfer protocol with DataNodes, to write a block and to read a range of one
// (org.apache.hadoop.hdfs.protocol.datatransfer: Sender, PacketHeader, PipelineAck; DataTransferSaslUtil for the
// handshake). It encodes and decodes messages and secures a connection. The caller makes the connections and handles
// failures.
//
// A block is written over one connection, to the first node of a pipeline that passes everything on to the next:
//
//	writer                          first node ... last node
//	[handshake, see Secure]    <->
//	version, opcode, request    ->                              AppendWriteRequest
//	                           <-   response of all nodes       ReadResponse
//	packet, packet, ...         ->                              Packet
//	                           <-   ack, ack, ...               Ack, one for each packet, in order
//	empty packet, marked last   ->
//	                           <-   ack: the block is closed on every node of the pipeline
//
// Acknowledgements and responses name the node of the pipeline that failed: Ack.Bad, Refusal.BadLink.
//
//	head, err := dn.AppendWriteRequest(nil, dn.WriteRequest{Block: located, Client: holder, Stage: dn.SetupCreate})
//	_, err = conn.Write(head)
//	err = dn.ReadResponse(in)
//	p := dn.NewPacket()
//	p.Fill(data)
//	_, err = conn.Write(p.Seal(0, dn.Plain))
//
// # Guarantees
//
//   - A BlockReader returns only bytes whose checksum it has verified.
//   - The size of each received message is checked before memory is allocated. No message causes a panic (fuzzed).
//   - Filling and sealing packets and reading acknowledgements allocate no memory.
package dn
