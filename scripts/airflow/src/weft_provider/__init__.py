"""Runs weft jobs from Airflow: a hook, an operator, a trigger and a link."""

from __future__ import annotations

from typing import Any

__version__ = "0"  # scripts/package writes the version of weft


def get_provider_info() -> dict[str, Any]:
    """Tell Airflow what this package brings."""

    def text(label: str, description: str) -> dict[str, Any]:
        return {"label": label, "description": description, "schema": {"type": ["string", "null"]}}

    return {
        "package-name": "airflow-provider-weft",
        "name": "weft",
        "description": "Moves tables and files between databases and Hadoop.",
        "connection-types": [
            {
                "connection-type": "weft",
                "hook-class-name": "weft_provider.hooks.weft.WeftHook",
                "hook-name": "weft",
                "ui-field-behaviour": {
                    "hidden-fields": ["host", "port", "schema", "login", "password", "extra"],
                    "relabeling": {},
                },
                "conn-fields": {
                    "binary": text("Program", "Path of weft. Default: weft in the PATH"),
                    "cluster": text("Cluster", "yarn or kubernetes. Default: cluster of weft"),
                    "hadoop_conf_dir": text("HADOOP_CONF_DIR", "Folder of core-site.xml and yarn-site.xml"),
                    "queue": text("YARN queue", "Default: yarn.queue of weft"),
                    "kubeconfig": text("KUBECONFIG", "Its path. Default: that of kubectl, or the pod's account"),
                    "context": text("Kubernetes context", "Default: kubernetes.context of weft"),
                    "namespace": text("Kubernetes namespace", "Default: kubernetes.namespace of weft"),
                    "image": text("Image", "Default: kubernetes.image of weft"),
                    "staging": text("Staging folder on Kubernetes", "Default: kubernetes.staging of weft"),
                    "principal": text("Kerberos principal", "Default: the ticket of kinit"),
                    "keytab": text("Keytab", "Path of the file with the principal's key"),
                },
            }
        ],
        "extra-links": ["weft_provider.links.weft.WeftLink"],
    }
