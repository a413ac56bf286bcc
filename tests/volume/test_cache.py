"""A cache that is damaged, in use, or no cache at all."""

FILES = "for name in changed short missing; do seq 20000 > $name; done; truncate -s 50000 hole; echo end >> hole"
DIGESTS = "sha256sum changed short missing hole"
# Drops the kernel's copy of a file.
EVICT = "dd if={} iflag=nocache count=0 status=none"


def cache_files(owner):
    lines = owner.shell("stat -c '%n %i' *").splitlines()
    return {name: owner.cache / "files" / inode for name, inode in map(str.split, lines)}


def damage(files):
    for name in ("changed", "hole"):
        with files[name].open("r+b") as file:
            file.seek(10_000)
            file.write(b"damage")
    files["short"].write_bytes(b"")
    files["missing"].unlink()


def test_a_start_repairs_the_cache(host):
    owner = host()
    expected = owner.shell(f"{FILES}; {DIGESTS}")
    files = cache_files(owner)
    intact = {path: path.read_bytes() for path in files.values()}
    owner.stop()
    damage(files)
    for stray in ("999", "stray"):
        (owner.cache / "files" / stray).write_text("stray")
    owner.start()
    assert {path: path.read_bytes() for path in (owner.cache / "files").iterdir()} == intact
    assert owner.shell(DIGESTS) == expected


def test_an_owner_refetches_damaged_blocks(host):
    owner = host()
    expected = owner.shell(f"{FILES}; {DIGESTS}")
    files = cache_files(owner)
    damage(files)
    assert owner.shell("; ".join([*map(EVICT.format, files), DIGESTS])) == expected
    owner.wait_log("was damaged")


def test_damage_that_the_cluster_cannot_repair_ends_the_host(host):
    owner = host("--local", "local")
    # The blocks of the last writes are still in memory.
    owner.shell("echo right > local; head -c 2M /dev/zero > kept; echo kept > kept")
    cache_files(owner)["local"].write_text("wrong\n")
    assert owner.shell(EVICT.format("local") + "; cat local", check=False) == ""
    assert owner.wait_ended() == 1
    assert "The cache is damaged" in owner.log()
    assert owner.start().shell("cat *") == "kept\n"


def test_a_cache_is_private_to_one_host(host):
    owner = host()
    assert (owner.cache / "files").stat().st_mode & 0o077 == 0
    second = host(cache=owner.cache, waits=False)
    assert second.wait_ended() == 1
    assert "another process uses" in second.log()


def test_a_directory_that_is_no_cache_keeps_its_files(host, tmp_path):
    precious = tmp_path / "home" / "files" / "2"
    precious.parent.mkdir(parents=True)
    precious.write_text("precious")
    refused = host(cache=tmp_path / "home", waits=False)
    assert refused.wait_ended() == 1
    assert "is not a volume's cache" in refused.log()
    assert precious.read_text() == "precious"
