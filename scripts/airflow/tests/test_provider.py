"""What Airflow knows of the provider."""

from __future__ import annotations

from airflow.providers_manager import ProvidersManager


def test_connection_and_link_are_known() -> None:
    known = ProvidersManager()
    assert known.providers["airflow-provider-weft"].version == "0"
    hook = "weft_provider.hooks.weft.WeftHook"
    fields = {name for name, widget in known.connection_form_widgets.items() if widget.hook_class_name == hook}
    kubernetes = ("kubeconfig", "context", "namespace", "image", "staging")
    names = ("binary", "cluster", "hadoop_conf_dir", "queue", "principal", "keytab", *kubernetes)
    assert fields == {f"extra__weft__{name}" for name in names}
    assert "weft_provider.links.weft.WeftLink" in known.extra_links_class_names
