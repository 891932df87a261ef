"""Collects the files for Maven Central, and checks a bundle against https://central.sonatype.org/publish/requirements/.

Usage, in a checkout: central.py modules | collect FOLDER | check BUNDLE [KEYRING]     without a keyring, it asks for no signatures
"""
import hashlib
import json
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path
from xml.etree import ElementTree

from contents import console_libraries

BOM = "nats-broker-bom"
POM = {"": "http://maven.apache.org/POM/4.0.0"}
REQUIRED = "name description url licenses/license/name licenses/license/url developers/developer/name scm/url scm/connection".split()
JARS = (".jar", "-sources.jar", "-javadoc.jar")
COMPONENTS = "-cyclonedx.json"
CHECKSUMS = ("md5", "sha1")  # Central requires only these
MAX_BYTES = 10**9


def text(element, path):
    return element.findtext(path, "", POM).strip()


def coordinates(element):
    return [text(element, each) for each in ("groupId", "artifactId", "version")]


def stem_of(pom):
    group, artifact, version = coordinates(pom)
    return f"{group.replace('.', '/')}/{artifact}/{version}/{artifact}-{version}"


def modules():
    """The BOM says what is published."""
    return [BOM] + [text(each, "artifactId") for each in ElementTree.parse(f"{BOM}/pom.xml").iterfind(".//dependency[groupId='dev.natsbroker']", POM)]


def built_files(module, version):
    yield ".pom", Path(module, "target/.flattened-pom.xml").read_bytes()
    if module == BOM:
        return
    for suffix in JARS:
        yield suffix, Path(module, "target", f"{module}-{version}{suffix}").read_bytes()
    listed = json.loads(Path(module, "target/bom.json").read_bytes())
    if module == "nats-console":  # Maven knows nothing of npm
        listed["components"] = console_libraries(zipfile.ZipFile(f"{module}/target/{module}-{version}.jar"))
    yield COMPONENTS, json.dumps(listed, indent=2).encode()


def collect(folder):
    for module in modules():
        pom = ElementTree.parse(f"{module}/target/.flattened-pom.xml")
        stem = Path(folder, stem_of(pom))
        stem.parent.mkdir(parents=True)
        for suffix, data in built_files(module, text(pom, "version")):
            Path(f"{stem}{suffix}").write_bytes(data)
            for algorithm in CHECKSUMS:
                Path(f"{stem}{suffix}.{algorithm}").write_text(hashlib.new(algorithm, data).hexdigest())


def faults_of_pom(pom, published):
    group, _, version = coordinates(pom)
    yield from (f"lacks {path}" for path in REQUIRED if not text(pom, path) or "${" in text(pom, path))
    yield from (f"has <{name}>, which Central cannot serve" for name in ("parent", "repositories") if pom.find(f".//{name}", POM) is not None)
    if version.endswith("SNAPSHOT"):
        yield "is a SNAPSHOT"
    for dependency in pom.iterfind(".//dependency", POM):
        wanted = [each.replace("${project.version}", version) for each in coordinates(dependency)]
        is_main_jar = text(dependency, "type") in ("", "jar") and not text(dependency, "classifier")
        if not wanted[2][:1].isdigit() or wanted[2].endswith("SNAPSHOT"):
            yield f"depends on {':'.join(wanted)}, which is no released version"
        elif wanted[0] == group and not (wanted in published and is_main_jar):
            yield f"depends on {':'.join(wanted)}, which is not published"


def faults_of_file(file, keyring):
    if not file.exists():
        yield "is missing"
        return
    for algorithm in CHECKSUMS:
        checksum = Path(f"{file}.{algorithm}")
        if not checksum.exists() or checksum.read_text() != hashlib.new(algorithm, file.read_bytes()).hexdigest():
            yield f"has no matching .{algorithm}"
    if keyring and subprocess.run(["gpgv", "--keyring", keyring, f"{file}.asc", file], capture_output=True).returncode != 0:
        yield "has no valid signature"


def faults_of_folder(folder, keyring):
    poms = {file.parent.parent.name: ElementTree.parse(file) for file in folder.rglob("*.pom")}
    published = [coordinates(pom) for pom in poms.values()]
    unexpected = {file for file in folder.rglob("*") if file.is_file()}
    for module in modules():
        if module not in poms:
            yield f"{module} has no POM"
            continue
        yield from (f"{module} {fault}" for fault in faults_of_pom(poms[module], published))
        for suffix in (".pom",) if module == BOM else (".pom", COMPONENTS, *JARS):
            file = folder / (stem_of(poms[module]) + suffix)
            yield from (f"{file.name} {fault}" for fault in faults_of_file(file, keyring))
            unexpected -= {file, *(Path(f"{file}.{each}") for each in ("asc", *CHECKSUMS))}
    yield from (f"{file.name} is not to be published" for file in sorted(unexpected))


def check(bundle, keyring=None):
    with tempfile.TemporaryDirectory() as folder:
        zipfile.ZipFile(bundle).extractall(folder)
        faults = list(faults_of_folder(Path(folder), keyring))
    if Path(bundle).stat().st_size > MAX_BYTES:
        faults.append(f"it has more than {MAX_BYTES} bytes")
    if faults:
        sys.exit("\n  ".join([f"{bundle} is not fit for Maven Central:", *faults]))


if __name__ == "__main__":
    {"modules": lambda: print(",".join(modules())), "collect": collect, "check": check}[sys.argv[1]](*sys.argv[2:])
