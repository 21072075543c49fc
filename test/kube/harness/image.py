"""Writes an image archive to standard output, without a registry or a builder.

    image.py NAME            the process that holds a pod's namespaces
    image.py NAME BINARY     rollcall, as deploy/docker/Dockerfile.prebuilt describes it
    image.py NAME FILE.jar   an application with this machine's Java, sh and curl
"""

import hashlib
import io
import json
import platform
import re
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

DOCKERFILE = Path(__file__).resolve().parents[3] / "deploy/docker/Dockerfile.prebuilt"


def add(archive, name, content=b"", **attributes):
    entry = tarfile.TarInfo(name)
    entry.size, entry.mode = len(content), 0o755
    for key, value in attributes.items():
        setattr(entry, key, value)
    archive.addfile(entry, io.BytesIO(content))


def libraries(*programs):
    listing = subprocess.run(["ldd", *programs], capture_output=True, text=True).stdout
    return set(re.findall(r"(/\S+) \(0x", listing))


def add_shell(layer):
    busybox = shutil.which("busybox")
    layer.add(busybox, "bin/busybox")
    for library in libraries(busybox):
        layer.add(library)
    for applet in ("sh", "sleep"):
        add(layer, f"bin/{applet}", type=tarfile.SYMTYPE, linkname="busybox")


def sandbox(layer):
    add_shell(layer)
    return {"User": "65534", "Entrypoint": ["/bin/sleep", "365d"]}


def rollcall(layer, binary):
    if libraries(binary):
        sys.exit(f"{binary} is not static: build it with scripts/build.sh")
    lines = re.findall(r"^([A-Z]+) (.*)", DOCKERFILE.read_text(), re.MULTILINE)
    last = dict(lines)
    uid, gid = map(int, last["USER"].split(":"))
    add(layer, "rollcall", binary.read_bytes(), uid=uid, gid=gid)
    for folder in ("data", "secret"):
        add(layer, folder, type=tarfile.DIRTYPE, uid=uid, gid=gid)
    return {
        "User": last["USER"],
        "Env": [pair for word, rest in lines if word == "ENV" for pair in rest.split()],
        "Entrypoint": json.loads(last["ENTRYPOINT"]),
        "Cmd": json.loads(last["CMD"]),
    }


def application(layer, jar):
    java, curl = Path(shutil.which("java")).resolve(), shutil.which("curl")
    home = java.parents[1]
    runtime = {str(file) for folder in ("conf", "lib") for file in (home / folder).rglob("*") if file.is_file()}
    shared = {file for file in libraries(java, curl, home / "lib/server/libjvm.so") if not file.startswith(str(home))}
    for file in sorted({str(java)} | runtime | shared):
        layer.add(file)
    add_shell(layer)
    layer.add(curl, "bin/curl")
    add(layer, "app.jar", jar.read_bytes())
    add(layer, "tmp", type=tarfile.DIRTYPE, mode=0o1777)
    return {
        "User": "1000:1000",
        "Env": ["PATH=/bin"],
        "Entrypoint": [str(java), "-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Duser.home=/tmp", "-jar", "/app.jar"],
    }


def main(name, file=None):
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w", dereference=True) as layer:
        if file is None:
            process = sandbox(layer)
        elif not Path(file).is_file():
            sys.exit(f"{file} is not a file")
        elif file.endswith(".jar"):
            process = application(layer, Path(file))
        else:
            process = rollcall(layer, Path(file))
    config = {
        "os": "linux",
        "architecture": {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()],
        "config": process,
        "rootfs": {"type": "layers", "diff_ids": ["sha256:" + hashlib.sha256(content.getvalue()).hexdigest()]},
    }
    with tarfile.open(fileobj=sys.stdout.buffer, mode="w|") as image:
        add(image, "layer", content.getvalue())
        add(image, "config", json.dumps(config).encode())
        add(image, "manifest.json", json.dumps([{"RepoTags": [name], "Config": "config", "Layers": ["layer"]}]).encode())


if __name__ == "__main__":
    main(*sys.argv[1:])
