"""A link that leaves a running volume fails the status, which names the cure."""

from hosted import wait_listed
from volumes import PATIENCE_S, SHORT_LEASE_MS, quorate, wait_until


def is_sound(cluster, name):
    return cluster["n1"].request("GET", f"/db/{name}/v1/volume").json()["health"]["ok"]


def test_the_status_fails_until_the_link_is_replaced(cluster, name, host, tmp_path):
    (tmp_path / "app.db").write_text("rows")
    owner = host(command=["sleep", "600"])
    owner.shell(f"mkdir sub; ln -s sub/.. whole; ln -s {owner.path}/sub inside; ln -s /dev/null quiet; "
                f"ln -s {tmp_path}/app.db sub/app.db")
    wait_listed(cluster, f"The link sub/app.db points outside the volume, to {tmp_path}/app.db", "--local ./sub/app.db")
    assert quorate(cluster, "status", check=False).returncode == 1
    owner.shell("cp sub/app.db copy; mv copy sub/app.db")
    assert wait_until(lambda: is_sound(cluster, name), PATIENCE_S, 0.3)
    assert owner.log().count("points outside the volume") == 1


def test_a_link_from_before_is_named_by_the_next_owner_unless_it_is_local(cluster, name, host, take_over):
    first = host(lease_ms=SHORT_LEASE_MS)
    first.shell("ln -s ../elsewhere logs; ln -s ../elsewhere uploads")
    take_over(first, "--local", "./logs")
    wait_listed(cluster, "The link uploads points outside the volume")
    assert not is_sound(cluster, name)
