"""Machines with their own addresses, a real systemd and a real Docker, on one computer. They need root.

    with Lab(transcript) as lab:
        first, second, third = lab.boot(3)
        first.run("systemctl is-active docker")
        first.cut_power()
        second.wait_for("! curl -m 1 http://10.0.0.1:8080")
        first.power_on()

docs/internals/testing.md says what they cannot show.
"""

from .lab import Lab
from .machine import Machine

__all__ = ["Lab", "Machine"]
