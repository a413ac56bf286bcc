"""What all groups of Python tests share: the binary under test, commands, processes, ports and waiting.

Import it as `tests.harness`. It needs only the standard library, so that scripts can use it too.
"""
