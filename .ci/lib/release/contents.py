"""Writes beside each file of a release what is inside: FILE.cdx.json in CycloneDX, and FILE.licenses.txt.

The parts are read from the finished file, because Maven knows nothing of npm, the runtime or Debian. CycloneDX's plugin supplies what the POMs
say about each jar. A jar that it does not know, or a part without a licence, is an error.

Usage: contents.py describe VERSION FILE...     in a built checkout
       contents.py rehash FILE                  after signatures were added to it
"""
import email
import functools
import hashlib
import io
import json
import re
import sys
import tarfile
import uuid
import zipfile
from pathlib import Path, PurePosixPath
from urllib.parse import quote

CONSOLE_LICENCES = "META-INF/nats-console/licenses.txt"
LEGAL_TEXT = re.compile(r"(^|/)(licen[cs]es?|notice|copyright)([-_][^/.]*)?(\.txt|\.md)?$|/(legal|license|common-licenses)/.*[^/]$", re.IGNORECASE)


def unpack(file):
    """Returns the bytes of each regular file by its path; of an image, those in its layers."""
    if file.suffix == ".zip":
        with zipfile.ZipFile(file) as archive:
            return {name: archive.read(name) for name in archive.namelist()}
    files = untar(file.read_bytes())
    if "manifest.json" not in files:
        return files
    layers = json.loads(files["manifest.json"])[0]["Layers"]
    return {path: data for layer in layers for path, data in untar(files[layer]).items()}


def untar(data):
    with tarfile.open(fileobj=io.BytesIO(data)) as archive:
        return {each.name: archive.extractfile(each).read() for each in archive if each.isfile()}


def properties(data):
    return dict(re.findall(r'^(\w+)="?(.*?)"?\r?$', data.decode(), re.MULTILINE))


def hashes(data):
    return [{"alg": "SHA-256", "content": hashlib.sha256(data).hexdigest()}]


def component(kind, name, version, **more):
    return {"type": kind, "name": name, "version": version, **more}


@functools.cache
def known_jars():
    """Returns what the plugin has found, by the name of the jar."""
    known = {}
    for file in sorted(Path().glob("*/target/bom.json")):
        listed = json.loads(file.read_bytes())
        for each in [listed["metadata"]["component"], *listed.get("components", [])]:
            name = "-".join([each["name"], each["version"], *re.findall(r"classifier=([^&]+)", each["purl"])])
            if each["name"] == "nats-broker-app":
                name = "nats-broker-app-thin"
            known[f"{name}.jar"] = {key: value for key, value in each.items() if key != "scope"}
    return known


def console_libraries(jar):
    """Vite lists the packages of which it has bundled code."""
    found = re.findall(r"^## (\S+) - (\d\S*)(?: \((.+)\))?$", jar.read(CONSOLE_LICENCES).decode(), re.MULTILINE)
    if not found:
        sys.exit(f"{CONSOLE_LICENCES} names no library: adapt {__file__} to its format")
    return [
        component("library", name, version, purl=f"pkg:npm/{quote(name)}@{version}", licenses=[{"expression": licence}] if licence else [])
        for name, version, licence in found
    ]


def shaded_libraries(jar, owner):
    """Scanners need their versions too. Their licences are for the jar's own notices to state."""
    for path in sorted(jar.namelist()):
        if re.fullmatch(r"META-INF/maven/.+/pom\.properties", path):
            group, name, version = map(properties(jar.read(path)).get, ("groupId", "artifactId", "version"))
            if name != owner:
                yield component("library", name, version, group=group, purl=f"pkg:maven/{group}/{name}@{version}")


def jars_in(files):
    for path, data in sorted(files.items()):
        if path.endswith(".jar") and not path.endswith(("-sources.jar", "-javadoc.jar", "/runtime/lib/jrt-fs.jar")):
            yield PurePosixPath(path).name, data, zipfile.ZipFile(io.BytesIO(data))


def libraries(files):
    for name, data, jar in jars_in(files):
        known = known_jars().get(name) or sys.exit(f"{name} is in no module's target/bom.json: declare it as a dependency")
        yield {**known, "hashes": hashes(data), "components": list(shaded_libraries(jar, known["name"]))}
        if known["name"] == "nats-console":
            yield from console_libraries(jar)


def runtimes(files):
    for path in files:
        if path.endswith("/runtime/release"):
            version, modules = map(properties(files[path]).get, ("JAVA_VERSION", "MODULES"))
            licences = [{"expression": "GPL-2.0-only WITH Classpath-exception-2.0"}]
            yield component("platform", "openjdk", version, purl=f"pkg:generic/openjdk@{version}", description=modules, licenses=licences)


def debian_packages(files):
    for path in sorted(files):
        if path.startswith("var/lib/dpkg/status.d/"):
            name, version, processor = map(email.message_from_bytes(files[path]).get, ("Package", "Version", "Architecture"))
            release = properties(files["etc/os-release"])["VERSION_ID"]
            notice = f"usr/share/doc/{name}/copyright"
            licences = sorted(set(re.findall(r"^License: *(\S.*)", files[notice].decode(), re.MULTILINE))) or [f"see /{notice}"]
            purl = f"pkg:deb/debian/{name}@{quote(version, safe=':')}?arch={processor}&distro=debian-{release}"
            yield component("library", name, version, purl=purl, licenses=[{"license": {"name": each}} for each in licences])


def licences_of(part):
    if not part.get("licenses"):
        sys.exit(f"{part['name']} {part['version']} names no licence: take a version that does")
    for each in part["licenses"]:
        yield each.get("expression") or " ".join(filter(None, map(each["license"].get, ("id", "name", "url"))))


def legal_texts(files):
    """Yields each text once, below all places that have it."""
    found = [(path, data) for path, data in sorted(files.items()) if LEGAL_TEXT.search(path)]
    found += [(f"{name}!/{path}", jar.read(path)) for name, _, jar in jars_in(files) for path in jar.namelist() if LEGAL_TEXT.search(path)]
    places = {}
    for path, data in found:
        places.setdefault(data.decode(errors="replace"), []).append(f"==== {path}")
    for text, paths in places.items():
        yield "\n".join(["", *paths, "", text])


def write_list(file, whole, parts):
    whole = {**whole, "hashes": hashes(file.read_bytes())}
    serial = uuid.uuid5(uuid.NAMESPACE_OID, whole["hashes"][0]["content"]).urn
    listed = dict(bomFormat="CycloneDX", specVersion="1.6", serialNumber=serial, version=1, metadata={"component": whole}, components=parts)
    Path(f"{file}.cdx.json").write_text(json.dumps(listed, indent=2) + "\n")


def describe(file, version):
    files = unpack(file)
    kind = "container" if "etc/os-release" in files else "file"
    whole = component(kind, file.name, version, licenses=[{"license": {"id": "Apache-2.0"}}])
    parts = [*libraries(files), *runtimes(files), *debian_packages(files)]
    summary = [f"{each['name']} {each['version']}: {'; '.join(licences_of(each))}" for each in [whole, *parts]]
    write_list(file, whole, parts)
    Path(f"{file}.licenses.txt").write_text("\n".join([*summary, *legal_texts(files)]), encoding="utf-8")


def describe_all(version, *files):
    for file in files:
        describe(Path(file), version)


def rehash(file):
    listed = json.loads(Path(f"{file}.cdx.json").read_bytes())
    write_list(Path(file), listed["metadata"]["component"], listed["components"])


if __name__ == "__main__":
    {"describe": describe_all, "rehash": rehash}[sys.argv[1]](*sys.argv[2:])
