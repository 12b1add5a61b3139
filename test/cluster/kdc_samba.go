package cluster

import (
	"context"
	_ "embed"
	"os"
	"strconv"
)

// DirectoryPassword is the password of every account in Active Directory.
const DirectoryPassword = "Only-for-tests-1"

//go:embed kdc_samba.py
var sambaScript string

const sambaConf = `[global]
  realm = {realm}
  workgroup = TEST
  netbios name = DC
  server role = active directory domain controller
  server services = kdc
  interfaces = 127.0.0.1
  bind interfaces only = yes
  krb5 port = {port}
  kpasswd port = 0
  private dir = {dir}/private
  state directory = {dir}/state
  binddns dir = {dir}/state
  cache directory = {dir}/state
  lock directory = {dir}/state
  pid directory = {dir}/state
  ncalrpc dir = {dir}/state
[sysvol]
  path = {dir}/state/sysvol
[netlogon]
  path = {dir}/state/sysvol/scripts
`

// StartActiveDirectory starts Samba as the KDC of an Active Directory domain. It runs only under RunIsolated. Its keytabs come
// from ktutil and have key version 1, while the accounts have a higher one. Admin, Remove and Trust do not work. The caller
// must call Close.
func StartActiveDirectory(ctx context.Context) (*KDC, error) {
	if os.Getenv(isolatedRoot) == "" {
		return nil, errNotIsolated
	}
	return startKDC(ctx, KDCOptions{}, (*KDC).createSamba)
}

func (k *KDC) createSamba(ctx context.Context) ([]string, error) {
	k.isSamba = true
	if err := k.box.mkdirs("private", "state"); err != nil {
		return nil, err
	}
	if err := k.writeConf("smb.conf", sambaConf); err != nil {
		return nil, err
	}
	// Samba overwrites its environment, so the reaper does not find it. It ends with a shell that the reaper finds.
	const start = `setpriv --pdeathsig KILL /usr/sbin/samba --interactive --model=single --configfile="$0"; exit`
	return []string{"/bin/sh", "-c", start, k.box.path("smb.conf")}, k.samba(ctx, "provision", k.opts.Realm)
}

// samba runs a command of kdc_samba.py.
func (k *KDC) samba(ctx context.Context, args ...string) error {
	_, err := commandOutput(ctx, k.box.dir, k.env(), append([]string{"/usr/bin/python3", "-c", sambaScript, k.box.path("smb.conf")}, args...)...)
	return err
}

func (k *KDC) addAccounts(ctx context.Context, keytab string, principals []string) error {
	if err := k.samba(ctx, append([]string{"accounts", DirectoryPassword}, principals...)...); err != nil {
		return err
	}
	for _, p := range principals {
		if err := k.AddPasswordKeys(ctx, keytab, p, DirectoryPassword, 1); err != nil {
			return err
		}
	}
	return nil
}

// AddGroups makes an account of Active Directory a member of n new groups.
func (k *KDC) AddGroups(ctx context.Context, account string, n int) error {
	return k.samba(ctx, "groups", account, strconv.Itoa(n))
}
