"""Unpacks the packages for the tests in this folder. Run them with `cargo xtask test dist packages`."""

import atexit
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

_UNPACKED = Path(tempfile.mkdtemp(prefix="faultscope-packages-"))
atexit.register(shutil.rmtree, _UNPACKED)
shutil.unpack_archive(os.environ["FAULTSCOPE_NPM_TARBALL"], _UNPACKED, "gztar")
shutil.unpack_archive(os.environ["FAULTSCOPE_WHEEL"], _UNPACKED / "python", "zip")
NPM_PACKAGE = _UNPACKED / "package"
PYTHON_PACKAGE = _UNPACKED / "python" / "faultscope_embed"


def read_tree(folder):
    return {path.relative_to(folder).as_posix(): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def write_tree(folder, files):
    for path, content in files.items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_bytes(content if isinstance(content, bytes) else content.encode())


class ProjectTest(unittest.TestCase):
    """A test that runs commands in an empty folder, with the Python package installed."""

    def setUp(self):
        self.project = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def execute(self, *command, status=0):
        """Runs a command, checks its exit status, and returns its stderr."""
        environment = {**os.environ, "PYTHONPATH": str(PYTHON_PACKAGE.parent)}
        result = subprocess.run(command, cwd=self.project, env=environment, capture_output=True, text=True)
        self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        return result.stderr

    def assert_tree(self, folder, expected):
        found = read_tree(folder)
        differing = sorted(path for path in {*found, *expected} if found.get(path) != expected.get(path))
        self.assertEqual(differing, [])
