"""Sets up a domain of Samba for the tests: python3 kdc_samba.py SMB_CONF COMMAND ARGUMENT..."""

import sys

import samba.provision
from samba.auth import system_session
from samba.netcmd.main import cmd_sambatool
from samba.param import LoadParm
from samba.samdb import SamDB

RC4_AND_AES = "28"


def provision(conf: str, realm: str) -> None:
    """Create the database of the domain."""
    # The shares are not used, and their ACLs need users that the namespace lacks.
    samba.provision.setsysvolacl = lambda *_args, **_kwargs: None
    sys.exit(
        cmd_sambatool()._run(
            "samba-tool",
            "domain",
            "provision",
            "--configfile=" + conf,
            "--realm=" + realm,
            "--domain=TEST",
            "--server-role=dc",
            "--host-name=dc",
            "--host-ip=127.0.0.1",
            "--dns-backend=NONE",
        )
    )


def connect(conf: str) -> tuple[SamDB, str]:
    """Return the database and its realm."""
    settings = LoadParm()
    settings.load(conf)
    return SamDB(session_info=system_session(), lp=settings), settings.get("realm")


def user_dn(db: SamDB, name: str) -> str:
    """Return the distinguished name of a user or group."""
    return f"CN={name},CN=Users,{db.domain_dn()}"


def accounts(conf: str, password: str, *principals: str) -> None:
    """Create an account for each user or service."""
    db, realm = connect(conf)
    for principal in principals:
        name = principal.replace("/", "-")
        account = {
            "dn": user_dn(db, name),
            "objectClass": "user",
            "sAMAccountName": name,
            "userPrincipalName": f"{principal}@{realm}",
            "msDS-SupportedEncryptionTypes": RC4_AND_AES,
        }
        if "/" in principal:
            account["servicePrincipalName"] = principal
        db.add(account)
        for each in (password + "-old", password):  # each change raises the key version
            db.setpassword(f"(sAMAccountName={name})", each)


def groups(conf: str, name: str, count: str) -> None:
    """Create groups with one member."""
    db, _ = connect(conf)
    db.transaction_start()
    for n in range(int(count)):
        db.add({"dn": user_dn(db, f"{name}-group-{n}"), "objectClass": "group", "member": user_dn(db, name)})
    db.transaction_commit()


{"provision": provision, "accounts": accounts, "groups": groups}[sys.argv[2]](sys.argv[1], *sys.argv[3:])
