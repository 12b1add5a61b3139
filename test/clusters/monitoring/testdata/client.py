"""Reads events, one a line, into the classes of OpenLineage's client, which are generated from its JSON schemas.

An unknown key, a missing one or a wrong type is an error. So is an event that the client would write differently.
"""

import json
import sys
import types
import typing

import attr
from openlineage.client import event_v2, facet_v2
from openlineage.client.serde import Serde

FACETS = {
    kind._get_schema(): kind
    for module in vars(facet_v2).values()
    if isinstance(module, types.ModuleType)
    for kind in vars(module).values()
    if attr.has(kind) and hasattr(kind, "_get_schema")
}


def build(kind, value):
    """Return the value as an instance of a type."""
    origin, arguments = typing.get_origin(kind), typing.get_args(kind)
    if origin in (types.UnionType, typing.Union):
        return build(arguments[0], value)
    if origin is list:
        return [build(arguments[0], item) for item in value]
    if origin is dict:
        return {key: build(arguments[1], item) for key, item in value.items()}
    if not attr.has(kind):
        if kind in (str, int, bool) and type(value) is not kind:
            raise TypeError(f"{value!r} is no {kind}")
        return kind(value)
    if "_schemaURL" in value:
        if not issubclass(FACETS[value["_schemaURL"]], kind):
            raise TypeError(f"{value['_schemaURL']} is no {kind}")
        kind = FACETS[value["_schemaURL"]]
    hints = typing.get_type_hints(kind)
    fields = {key: build(hints[key], item) for key, item in value.items() if key not in ("_schemaURL", "schemaURL")}
    return kind(**{key.lstrip("_"): item for key, item in fields.items()})


def pruned(value):
    """Leave out what is empty: the client writes some empty defaults."""
    if isinstance(value, dict):
        return {key: pruned(item) for key, item in value.items() if item not in ({}, [], None)}
    return [pruned(item) for item in value] if isinstance(value, list) else value


for line in sys.stdin:
    sent = json.loads(line)
    written = json.loads(Serde.to_json(build(event_v2.RunEvent, sent)))
    if pruned(written) != pruned(sent):
        sys.exit(f"the client writes\n{json.dumps(written, sort_keys=True)}\nfor\n{json.dumps(sent, sort_keys=True)}")
    print(sent["eventType"])
