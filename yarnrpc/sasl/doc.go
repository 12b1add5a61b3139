// Package sasl authenticates a Hadoop RPC connection: SIMPLE, TOKEN by DIGEST-MD5, or KERBEROS by GSSAPI; the last two with
// integrity and privacy.
//
// An ApplicationMaster needs TOKEN even on an unsecured cluster, because the scheduler port and the NodeManagers accept
// nothing else. Negotiate runs the exchange. It returns the method and the layer that wraps later frames:
//
//	client                                     server
//	NEGOTIATE                          ->
//	                                   <-      NEGOTIATE, auths in the server's order (TOKEN with its first challenge)
//	INITIATE, chosen auth, response    ->
//	                                   <-      CHALLENGE, token      repeated as
//	RESPONSE, token                    ->                            the mechanism needs
//	                                   <-      SUCCESS, final token (verified here)
//	connection context, calls; wrapped in WRAP messages if a Layer was agreed
//
// A server without SASL answers SUCCESS at once; that is accepted only if SIMPLE was among the mechanisms offered. After
// INITIATE with SIMPLE the server says nothing.
//
// A mechanism is one file and one type that implements Mechanism: simple.go, token.go, kerberos.go. It serves one connection; its
// Layer keeps running cipher state, so packets must be wrapped and unwrapped in order.
//
// DIGEST-MD5 and its ciphers are weak, but Hadoop requires them. Use TLS or an isolated network if that matters. GSSAPI
// protects packets with AES, also if the ticket has an RC4 key.
//
// Sources: org.apache.hadoop.security.{SaslRpcClient,SaslRpcServer}, RFC 2831, RFC 4121, RFC 4752, and the JDK's DIGEST-MD5 provider, which
// Hadoop servers run and against whose output the tests compare.
package sasl
