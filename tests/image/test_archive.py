"""The release's archive, built on this machine, on the image's release of Debian."""

import subprocess

from test_image import ROOT, buildah, container, follow, follow_readme  # noqa: F401  (a fixture)


def test_the_archive_runs_the_tour_the_readme_and_the_demo(container, tmp_path):  # noqa: F811
    subprocess.run([ROOT / "dev", "release", "--out", tmp_path / "dist", "archive"], check=True)
    (archive,) = (tmp_path / "dist").glob("*.tar.gz")
    buildah("add", container.name, archive, "/opt")
    container.settings["Entrypoint"] = [f"/opt/{archive.name.removesuffix('.tar.gz')}/bin/quorate"]
    assert "Ada has 70" in container.run("demo")
    container.serve()
    assert any('"version":4' in each for each in follow(ROOT / "docs/start/tour.md", container, tmp_path))
    follow_readme(container, tmp_path)
