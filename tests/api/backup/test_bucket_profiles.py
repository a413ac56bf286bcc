"""A profile's endpoint is the one that Amazon's tools would use, or the setting is refused by name.

Each profile also names a second service on the loopback address, which must get no request."""

import pytest

from backups import run
from s3_server import BUCKET, KEY, SECRET, environment_for
from s3_stand_ins import StrictBucket


@pytest.fixture
def list_with(tmp_path):
    """list_with(config, **variables) returns the complaint, and whether the right service was asked."""
    with StrictBucket(BUCKET, KEY, SECRET) as right, StrictBucket(BUCKET, KEY, SECRET) as wrong:
        def list_backups(config, **variables):
            urls = {"right": right.url, "wrong": wrong.url}
            (tmp_path / "config").write_text(config.format(**urls))
            variables = {name: value.format(**urls) for name, value in variables.items()}
            environment = environment_for("", AWS_CONFIG_FILE=str(tmp_path / "config"), HOME=str(tmp_path))
            listed = run("backup", "list", "--from", f"s3://{BUCKET}", environment=environment | variables)
            assert listed.returncode == 1 and not wrong.hosts, listed.stderr
            return listed.stderr, bool(right.hosts)
        yield list_backups


DEFAULT = "[default]\nendpoint_url = {wrong}\n"
SERVICES = "[services own]\nsts =\n  endpoint_url = {wrong}\ns3 =\n  # a comment\n  endpoint_url = {right}\n"


@pytest.mark.parametrize("config, variables", [
    (DEFAULT + "services = own\n" + SERVICES + "dynamodb =\n  endpoint_url = {wrong}\n", {}),
    (SERVICES + DEFAULT + "services: own\n", {}),
    ("[default]\nendpoint_url = {right}\nservices = own\n[services own]\nsqs =\n  endpoint_url = {wrong}\n", {}),
    ("[default]\nendpoint_url = {right}\ndynamodb =\n  endpoint_url = {wrong}\n", {}),
    ("[default]\ns3 =\n\tendpoint_url = {right}\nendpoint_url = {wrong}\n", {}),
    (DEFAULT + "services = own\n[services own]\ns3 =\n  endpoint_url = {wrong}\n", {"AWS_ENDPOINT_URL": "{right}"}),
    (DEFAULT + "[profile shop]\nendpoint_url = {right}\n", {"AWS_DEFAULT_PROFILE": "shop"}),
    (DEFAULT + '[profile  "a shop"]\n  endpoint_url = {right}\n', {"AWS_PROFILE": "a shop"}),
    ("[default]\nendpoint_url = {right}\nuse_fips_endpoint = true\n", {"AWS_USE_FIPS_ENDPOINT": "false"})])
def test_the_endpoint_is_honoured(list_with, config, variables):
    complaint, was_asked = list_with(config, **variables)
    assert "There is no backup" in complaint and was_asked


@pytest.mark.parametrize("setting, variables, named", [
    ("services = absent", {}, "[services absent]"),
    ("use_fips_endpoint = true", {}, "use_fips_endpoint in the profile default"),
    ("s3 =\n  use_dualstack_endpoint = True", {}, "use_dualstack_endpoint"),
    ("s3 =\n  use_accelerate_endpoint = true", {}, "use_accelerate_endpoint"),
    ("ignore_configured_endpoint_urls = true", {}, "ignore_configured_endpoint_urls"),
    ("", {"AWS_USE_DUALSTACK_ENDPOINT": "true"}, "AWS_USE_DUALSTACK_ENDPOINT is not supported"),
    ("", {"AWS_DEFAULT_PROFILE": "absent"}, "AWS_DEFAULT_PROFILE names absent"),
    ("login_session = work", {"AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": ""}, "uses login_session")])
def test_what_is_not_supported_is_named(list_with, setting, variables, named):
    complaint, was_asked = list_with(DEFAULT + setting + "\n", **variables)
    assert named in complaint and not was_asked


def test_the_config_file_may_be_named_with_a_tilde(list_with):
    complaint, _ = list_with("[default]\nservices = absent\n", AWS_CONFIG_FILE="~/config", AWS_ENDPOINT_URL="{wrong}")
    assert "[services absent]" in complaint
