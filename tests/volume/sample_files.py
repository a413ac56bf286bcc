"""A directory with every kind of file that an import and an export must keep. As a program, it prints the
description of the current directory."""

import hashlib
import os
import pathlib
import stat

ODD_NAME = os.fsdecode(b"odd \xff\x9b\x1b[2J\n\\ \xe2\x80\xae \xc3\xa4")


def create(top):
    (top / "sub/closed").mkdir(parents=True)
    (top / "sub/closed/large").write_bytes(os.urandom(300_001))
    for name in ("a", "a-shm", "b-shm", ODD_NAME, "n" * 255):
        (top / name).write_bytes(os.fsencode(name))
    (top / "empty").touch(0o400)
    with (top / "sparse").open("wb") as file:
        file.seek(5_000_001)
        file.write(b"island")
        file.truncate(9_000_000)
    os.link(top / "sub/closed/large", top / "twin")
    (top / "inside").symlink_to("sub/closed")
    (top / "outside").symlink_to("/usr/bin/env")
    os.setxattr(top / "a", "user.bytes", b"\0\xff")
    os.setxattr(top / "sub", "user.empty", b"")
    for name in ("a", "sub", "inside"):
        os.lchown(top / name, 1234, 5678)
    os.utime(top / "a", ns=(1, -1_500_000_001))
    (top / "sub").chmod(0o2750)
    (top / "sub/closed").chmod(0o500)
    return top


def describe(top):
    lines = []
    for path in sorted(pathlib.Path(top).rglob("*")):
        status = path.lstat()
        facts = [str(path.relative_to(top)), stat.filemode(status.st_mode), status.st_uid, status.st_gid,
                 status.st_mtime_ns]
        if path.is_symlink():
            facts.append(os.readlink(path))
        else:
            facts += [(key, os.getxattr(path, key)) for key in sorted(os.listxattr(path)) if key.startswith("user.")]
        if stat.S_ISREG(status.st_mode):
            facts += [status.st_nlink, hashlib.sha256(path.read_bytes()).hexdigest()]
        lines.append(ascii(facts))
    return lines


if __name__ == "__main__":
    print("\n".join(describe(".")))
