"""The identity of whoever publishes. It comes from the environment, and has no defaults."""

import os
import re
import subprocess
import tempfile
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path

DEVELOPER = r"\s*([^<>;\s][^<>;\n]*?)\s*<([^<>@\s]+@[^<>@\s]+)>\s*"

# The pattern and the description of each variable.
VARIABLES = {
    "VIGIL_URL": (r"https://[^\s@?#/]+/[^\s?#]+", "the repository's address, as https://HOST/OWNER/NAME"),
    "VIGIL_DEVELOPERS": (f"{DEVELOPER}(;{DEVELOPER})*", "NAME <EMAIL>, or several separated by semicolons"),
    "VIGIL_REGISTRY": (r"[a-z0-9-]+[.:][a-z0-9.:-]+(/[a-z0-9._-]+)*", "the place for the image and the chart, as HOST/PATH in lower case"),
    "VIGIL_REGISTRY_LOGIN": (r"[^:]+:.+", "USER:PASSWORD for the registry"),
    "VIGIL_CENTRAL_LOGIN": (r"[^:]+:.+", "USER:PASSWORD of a user token for Maven Central"),
    "VIGIL_SIGNING_KEY": (r"-----BEGIN PGP PRIVATE KEY.+", "the output of gpg --armor --export-secret-keys"),
}

Signer = Callable[[Path], None]


class Refusal(Exception):
    """A problem that the publisher has to correct."""


def variable(name: str) -> str:
    return os.environ.get(name, "").strip()


def require(names: Iterable[str]) -> None:
    """Names every missing or malformed variable, but never a value."""
    wrong = [name for name in names if not re.fullmatch(VARIABLES[name][0], variable(name), re.S)]
    if wrong:
        raise Refusal("\n".join(f"set {name} to {VARIABLES[name][1]}" for name in wrong))


def url() -> str:
    return variable("VIGIL_URL").rstrip("/").removesuffix(".git")


def developers() -> list[tuple[str, str]]:
    return re.findall(DEVELOPER, variable("VIGIL_DEVELOPERS"))


@contextmanager
def signer() -> Iterator[Signer]:
    """Yields a function that writes FILE.asc, after a trial signature. The key stays in a temporary keyring."""
    with tempfile.TemporaryDirectory() as home:

        def gpg(secret: str, *arguments: str) -> None:
            done = subprocess.run(["gpg", "--homedir", home, "--batch", *arguments], input=secret + "\n", text=True, capture_output=True)
            if done.returncode:
                raise Refusal(f"cannot sign with VIGIL_SIGNING_KEY and VIGIL_SIGNING_PASSPHRASE:\n{done.stderr}")

        def sign(file: Path) -> None:
            passphrase = os.environ.get("VIGIL_SIGNING_PASSPHRASE", "")
            gpg(passphrase, "--pinentry-mode=loopback", "--passphrase-fd=0", "--armor", "--detach-sign", str(file))

        try:
            gpg(variable("VIGIL_SIGNING_KEY"), "--import")
            trial = Path(home, "trial")
            trial.touch()
            sign(trial)
            yield sign
        finally:
            subprocess.run(["gpgconf", "--homedir", home, "--kill", "gpg-agent"], check=True)
