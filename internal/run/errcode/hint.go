package errcode

import (
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/yarnrpc"
)

// impersonation is what a server says to a user who may not act for another one (DefaultImpersonationProvider).
var impersonation = lazyregexp.New(`User: ([^/@ ]+)\S* is not allowed to impersonate|Unauthorized connection for super-user: ([^/@ ]+)`)

// hintOfServer says what to do about a refusal by a Hadoop server; "" if that is not certain.
func hintOfServer(err error) string {
	if errors.Is(err, yarnrpc.ErrInvalidToken) {
		return "the delegation token has ended or was cancelled: start again what wrote the token file, or unset HADOOP_TOKEN_FILE_LOCATION and log in with kinit"
	}
	if user := impersonation().FindStringSubmatch(err.Error()); user != nil && errors.Is(err, yarnrpc.ErrDenied) {
		return fmt.Sprintf("set hadoop.proxyuser.%[1]s.hosts and hadoop.proxyuser.%[1]s.users in core-site.xml of NameNodes and ResourceManagers, "+
			"then run hdfs dfsadmin -refreshSuperUserGroupsConfiguration and yarn rmadmin -refreshSuperUserGroupsConfiguration", user[1]+user[2])
	}
	return ""
}
