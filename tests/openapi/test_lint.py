"""openapi.yaml follows the rules in spectral.yaml, and the rules find what they forbid."""

import pathlib
import subprocess

import pytest
import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
SPECTRAL = ROOT / "build/tools/spectral/node_modules/.bin/spectral"
RULES = ROOT / "tests/openapi/spectral.yaml"


def read_document():
    return yaml.load((ROOT / "openapi.yaml").read_text(), yaml.CSafeLoader)


def lint(document):
    """The exit code, and what was found."""
    result = subprocess.run([SPECTRAL, "lint", "--fail-severity", "hint", "--ruleset", RULES, document],
                            capture_output=True, text=True, timeout=120, check=False)
    return result.returncode, result.stdout + result.stderr


def test_the_document_is_clean():
    code, found = lint(ROOT / "openapi.yaml")
    assert code == 0, found


def test_parameters_and_schemas_have_different_names():
    """Generators such as oapi-codegen make a type of each."""
    components = read_document()["components"]
    assert not components["parameters"].keys() & components["schemas"].keys()


def test_a_success_has_one_schema():
    """As progenitor wants it, but for the operations that docs/guides/sdk/progenitor/build.rs leaves out."""
    document = read_document()
    for path, operations in document["paths"].items():
        for method, operation in operations.items():
            if path == "/v1/ingest" or "libSQL" in operation["tags"]:
                continue
            successes = [response for status, response in operation["responses"].items() if status.startswith("2")]
            assert all(success == successes[0] or schema_of(success) == schema_of(successes[0]) for success in successes), \
                f"{method} {path}"


def schema_of(response):
    return response["content"]["application/json"]["schema"]


def without_description(document):
    del document["components"]["schemas"]["Statement"]["description"]


def without_error_response(document):
    del document["paths"]["/v1/transactions"]["post"]["responses"]["413"]


def without_causal_token(document):
    del document["components"]["responses"]["Conflict"]["headers"]["Quorate-Index"]


def with_html_errors(document):
    content = document["components"]["responses"]["BadRequest"]["content"]
    content["text/html"] = content.pop("application/problem+json")


def with_a_wrong_example(document):
    document["components"]["responses"]["Conflict"]["content"]["application/problem+json"]["example"]["status"] = "409"


def with_an_inline_default(document):
    document["components"]["schemas"]["QueryRequest"]["properties"]["max_rows"]["default"] = 100_000


# Each flaw has a place of its own, so that one run of the linter finds all.
FLAWS = {
    "schema-description": without_description,
    "body-can-be-refused": without_error_response,
    "causal-token": without_causal_token,
    "errors-are-problems": with_html_errors,
    "oas3-valid-media-example": with_a_wrong_example,
    "default-of-property": with_an_inline_default,
}


@pytest.fixture(scope="module")
def verdict_on_flaws(tmp_path_factory):
    document = read_document()
    for change in FLAWS.values():
        change(document)
    worse = tmp_path_factory.mktemp("lint") / "worse.yaml"
    worse.write_text(yaml.dump(document, Dumper=yaml.CSafeDumper, sort_keys=False))
    return lint(worse)


@pytest.mark.parametrize("rule", FLAWS)
def test_a_worse_document_is_refused(rule, verdict_on_flaws):
    code, found = verdict_on_flaws
    assert code != 0 and rule in found, found
