"""Write a wheel that installs the binary of weft. Equal inputs give equal bytes.

usage: binary_wheel.py VERSION GOOS/GOARCH BINARY NOTICES FOLDER
"""

import base64
import hashlib
import stat
import sys
import zipfile
from pathlib import Path

# The binary for Linux is static, so it fits each C library. Go 1.27 needs macOS 13.
TAGS = {
    "linux/amd64": ["manylinux1_x86_64", "musllinux_1_1_x86_64"],
    "linux/arm64": ["manylinux2014_aarch64", "musllinux_1_1_aarch64"],
    "darwin/amd64": ["macosx_13_0_x86_64"],
    "darwin/arm64": ["macosx_13_0_arm64"],
}


def record_line(name: str, content: bytes) -> str:
    """Return the line of a file in the wheel's RECORD."""
    digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=").decode()
    return f"{name},sha256={digest},{len(content)}\n"


def write_wheel(version: str, platform: str, binary: str, notices: str, folder: str) -> None:
    """Store the binary as a script, which pip copies into PATH. So no Python starts before weft."""
    info = f"weft-{version}.dist-info"
    script = f"weft-{version}.data/scripts/weft"
    launcher = f"weft-{version}.data/scripts/datax.py"
    tags = "".join(f"Tag: py3-none-{tag}\n" for tag in TAGS[platform])
    summary = "Copies and syncs tables and files between databases, Hadoop and other stores"
    files = {
        script: Path(binary).read_bytes(),
        launcher: Path(__file__).with_name("datax.py").read_bytes(),
        f"{info}/NOTICES.txt": Path(notices).read_bytes(),
        f"{info}/METADATA": f"Metadata-Version: 2.1\nName: weft\nVersion: {version}\nSummary: {summary}\n".encode(),
        f"{info}/WHEEL": f"Wheel-Version: 1.0\nGenerator: weft\nRoot-Is-Purelib: false\n{tags}".encode(),
    }
    record = "".join(record_line(name, content) for name, content in files.items())
    files[f"{info}/RECORD"] = f"{record}{info}/RECORD,,\n".encode()
    with zipfile.ZipFile(Path(folder, f"weft-{version}-py3-none-{'.'.join(TAGS[platform])}.whl"), "w") as wheel:
        for name, content in files.items():
            entry = zipfile.ZipInfo(name)
            entry.external_attr = (stat.S_IFREG | (0o755 if name in (script, launcher) else 0o644)) << 16
            wheel.writestr(entry, content, zipfile.ZIP_DEFLATED)


if __name__ == "__main__":
    write_wheel(*sys.argv[1:])
