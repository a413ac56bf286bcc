"""A real file system that a test can freeze or break. It requires root."""

import pathlib

from tests.harness.commands import run

DISK_BYTES = 2 << 30


class LoopDisk:
    """An ext4 on a loop device. Close it in any case."""

    def __init__(self, path: pathlib.Path) -> None:
        self.path, self.image = path, path.with_suffix(".img")
        path.mkdir(parents=True)
        run("truncate", "-s", DISK_BYTES, self.image)
        run("mkfs.ext4", "-q", "-J", "size=4", self.image)
        run("mount", "-o", "loop,errors=remount-ro,noinit_itable", self.image, path)
        self.device = pathlib.Path(run("findmnt", "-no", "SOURCE", path).stdout.strip()).name

    def freeze(self) -> None:
        """Writers wait, and no signal ends them."""
        run("fsfreeze", "--freeze", self.path)

    def thaw(self) -> None:
        run("fsfreeze", "--unfreeze", self.path, status=None)

    def turn_read_only(self) -> None:
        """As after an error of the file system."""
        pathlib.Path(f"/sys/fs/ext4/{self.device}/trigger_fs_error").write_text("test")

    def close(self) -> None:
        self.thaw()
        run("umount", "--lazy", self.path)
        self.image.unlink()
