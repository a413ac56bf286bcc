"""Each file of tests has a lab of its own. All write to one transcript."""

import pytest

from tests.harness.machines import Lab
from tests.harness.paths import ROOT


@pytest.fixture(scope="session")
def transcript():
    path = ROOT / "build/logs/machines-transcript.log"
    path.unlink(missing_ok=True)
    return path


@pytest.fixture(scope="module")
def lab(transcript, request):
    with Lab(transcript) as lab:
        lab.note(f"a new lab, for {request.path.name}")
        yield lab


@pytest.fixture(autouse=True)
def heading(lab, request):
    lab.note(request.node.name)
