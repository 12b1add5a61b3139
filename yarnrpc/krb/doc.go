// Package krb logs in to Kerberos, by a keytab or by the ticket cache that kinit fills, and gets tickets for services.
//
//	login, err := krb.New(krb.Options{Env: os.LookupEnv})   // the ticket cache
//	ticket, err := login.Ticket(ctx, "nn/nn1.example.com")
//
// It works where MIT's kinit and kvno work. gokrb5 provides the messages, the ciphers and the formats of keytabs and caches.
// Its client is not used: that refuses valid krb5.conf files and keytabs, loses answers over UDP, and reaches only realms
// that trust the user's realm directly.
//
// # Guarantees
//
//   - New contacts no KDC. It reads krb5.conf and the keytab or ticket cache, and refuses what cannot work.
//   - A setting that a login does not need never stops it.
//   - A keytab logs in again whenever the KDC refuses the old ticket: after an outage of the KDC, a suspended process, or a
//     replaced keytab, whose file is read again. A ticket cache is read again, too, so a new kinit is enough.
//   - Ticket caches are never changed.
//   - Every failure is an *Error. It names principal, realm, krb5.conf and clocks as far as they matter, and the command
//     that repairs it.
//
// Sources: RFC 4120, RFC 6806, MIT's krb5.conf(5), org.apache.hadoop.security.authentication.util.KerberosName.
package krb
