"""Fixtures of all tests."""

import tempfile
from contextlib import ExitStack
from pathlib import Path

import pytest

from ground import Ground


@pytest.fixture
def ground():
    with ExitStack() as cleanup:
        folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="carrel-")))
        # Some servers run as users of their own.
        folder.chmod(0o755)
        yield Ground(folder, cleanup)
