"""What a run makes once: its native programs, and the secrets of its servers."""
import secrets
import subprocess
from functools import cached_property
from pathlib import Path

from servers import HOST, Failure, Login, compile_c


class Tools:
    def __init__(self, folder: Path) -> None:
        self.key, self.certificate = folder / "key.pem", folder / "certificate.pem"
        self.syncwatch = compile_c(folder, "syncwatch", "-shared", "-fPIC")
        try:
            self.steadyload = compile_c(folder, "steadyload", "-lssl", "-lcrypto")
        except subprocess.CalledProcessError as problem:
            raise Failure("the load generator does not compile; it needs OpenSSL's headers: install libssl-dev") from problem

    @cached_property
    def login(self) -> Login:
        """Also writes the key and the certificate."""
        command = f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=steady -addext subjectAltName=IP:{HOST}"
        subprocess.run([*command.split(), "-keyout", self.key, "-out", self.certificate], check=True, capture_output=True)
        return Login("app", secrets.token_hex(8), self.certificate)
