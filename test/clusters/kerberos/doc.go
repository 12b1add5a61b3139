// Package kerberos tests logins as sites have them: the krb5.conf of their systems, KDCs in DNS, ticket caches in keyrings
// and in KCM servers, RC4, and Active Directory. The tests run in namespaces of their own; see cluster.RunIsolated.
package kerberos
