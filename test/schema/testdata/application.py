"""A site with Django's own applications and migrations.

Usage: application.py fill|work DATABASE, where DATABASE is the JSON of Django's settings for it.
"""

import json
import sys

import django
from django.apps import apps
from django.conf import settings
from django.core.management import call_command
from django.db import IntegrityError, transaction


def fill():
    """Create the tables and some rows."""
    call_command("migrate", verbosity=0)
    users, groups = apps.get_model("auth.User").objects, apps.get_model("auth.Group").objects
    staff = groups.create(name="staff")
    staff.permissions.set(apps.get_model("auth.Permission").objects.filter(codename="add_user"))
    for name in ("ann", "bob"):
        users.create_user(name, password="secret").groups.add(staff)
    users.get(username="bob").delete()


def work():
    """Use what fill has left, and what Django expects of its tables."""
    call_command("migrate", check_unapplied=True, verbosity=0)
    users = apps.get_model("auth.User").objects
    members = apps.get_model("auth.User").groups.through.objects
    ann = users.get(username="ann")
    assert ann.check_password("secret")
    assert ann.has_perm("auth.add_user")
    assert users.create_user("cy").pk == 3, "the number of a deleted row is not used again"

    group = ann.groups.get()
    with transaction.atomic():  # as loaddata does, the child comes first
        members.create(user_id=9, group=group)
        users.create(pk=9, username="late")
    for user in (ann.pk, 404):  # a duplicate, and a missing parent
        try:
            with transaction.atomic():
                members.create(user_id=user, group=group)
        except IntegrityError:
            continue
        raise AssertionError(f"the database has accepted a wrong member {user}")

    # The migrations find and drop their own constraints.
    call_command("migrate", "auth", "0001", verbosity=0)
    call_command("migrate", verbosity=0)
    assert users.count() == 3
    call_command("migrate", "contenttypes", "zero", verbosity=0)


settings.configure(
    DATABASES={"default": json.loads(sys.argv[2])},
    INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes", "django.contrib.sessions"],
    PASSWORD_HASHERS=["django.contrib.auth.hashers.MD5PasswordHasher"],
    SECRET_KEY="test",
)
django.setup()
{"fill": fill, "work": work}[sys.argv[1]]()
