"""The repository, and the binary under test: QUORATE_BINARY, or else build/release/quorate."""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BINARY = Path(os.environ.get("QUORATE_BINARY", ROOT / "build/release/quorate")).absolute()
