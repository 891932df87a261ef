"""Joins the images for several processors into an OCI archive with one index, so that one push publishes them under one tag.

Each keeps its configuration byte for byte, and so its id.

Usage: index.py VERSION FILE IMAGE...     where each image is an archive for `docker load`
"""
import gzip
import hashlib
import io
import json
import sys
import tarfile

MEDIA_TYPE = "application/vnd.oci.image."


def add_file(archive, name, data):
    if name not in archive.getnames():  # images may share a layer
        entry = tarfile.TarInfo(name)
        entry.size = len(data)
        archive.addfile(entry, io.BytesIO(data))


def add_blob(archive, kind, data):
    """Returns its descriptor."""
    digest = hashlib.sha256(data).hexdigest()
    add_file(archive, f"blobs/sha256/{digest}", data)
    return {"mediaType": MEDIA_TYPE + kind, "digest": f"sha256:{digest}", "size": len(data)}


def document(kind, **members):
    return json.dumps({"schemaVersion": 2, "mediaType": MEDIA_TYPE + kind, **members}).encode()


def add_document(archive, kind, **members):
    return add_blob(archive, kind, document(kind, **members))


def add_image(archive, file):
    with tarfile.open(file) as image:
        [listed] = json.load(image.extractfile("manifest.json"))
        config = image.extractfile(listed["Config"]).read()
        layers = [add_blob(archive, "layer.v1.tar+gzip", gzip.compress(image.extractfile(each).read(), 6, mtime=0)) for each in listed["Layers"]]
    manifest = add_document(archive, "manifest.v1+json", config=add_blob(archive, "config.v1+json", config), layers=layers)
    return {**manifest, "platform": {key: value for key, value in json.loads(config).items() if key in ("os", "architecture", "variant")}}


def join(version, file, *images):
    with tarfile.open(file, "w") as archive:
        index = add_document(archive, "index.v1+json", manifests=[add_image(archive, each) for each in images])
        index["annotations"] = {"org.opencontainers.image.ref.name": f"docker.io/library/nats-broker:{version}"}
        add_file(archive, "index.json", document("index.v1+json", manifests=[index]))
        add_file(archive, "oci-layout", b'{"imageLayoutVersion": "1.0.0"}')


if __name__ == "__main__":
    join(*sys.argv[1:])
