// Package nm is an ApplicationMaster's client of all NodeManagers
// (org.apache.hadoop.yarn.api.ContainerManagementProtocol).
//
//	client := nm.New(yarnrpc.Options{})
//	client.SetToken(node, tok)                 // for each token that amrm returns
//	err = client.Start(ctx, container, launch) // nil: the container was accepted; amrm reports its end
//	status, err := client.Status(ctx, container.Node, container.ID)
//
// A NodeManager accepts only the token that the ResourceManager issued for it. The client therefore keeps one token
// for each node, and one connection while it is used. A new token takes effect with the next call.
//
// # Guarantees
//
// Start can be repeated: it returns no error if the node has already accepted the container. No call waits until a
// container runs or ends. A call for many containers returns one error for each.
package nm
