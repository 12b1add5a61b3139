// Package login finds the credentials of a process and authenticates it to the services of a secured Hadoop cluster. It
// corresponds to Java's UserGroupInformation.
//
//	source := login.NewSource(login.Options{Env: os.LookupEnv})
//	identity, err := source.For(conf)          // nil, nil: the cluster is not secured
//	options.Auth, err = identity.Namenode(conf, "ns1")
//
// It uses the first of these that exists:
//
//  1. the principal and keytab of the options
//  2. the token file that HADOOP_TOKEN_FILE_LOCATION names: in YARN's containers, and in actions of Oozie
//  3. the ticket cache of kinit, if its ticket is valid
//  4. the keytabs of [Source.Offer]
//
// # Guarantees
//
//   - Nothing is read before a secured cluster is asked for, and no server is contacted before a connection needs a ticket.
//   - A server must be the service that the site files name (dfs.namenode.kerberos.principal,
//     yarn.resourcemanager.principal, with _HOST or a pattern).
//   - Errors about credentials are *krb.Error, with the command that repairs them.
//
// Sources: org.apache.hadoop.security.{UserGroupInformation,SecurityUtil,SaslRpcClient}.
package login
