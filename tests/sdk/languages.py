"""How each client is generated from openapi.yaml and built together with its example in docs/guides/sdk, as docs/guides/generated-clients.md tells
users to do it. Everything happens in copies under build/sdk; what is downloaded is kept."""

import functools
import os
import pathlib
import shutil
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
TOOLS = ROOT / "build/tools"
# The libraries of generated clients are kept with the version of the generator that needs them.
GENERATOR = TOOLS / "generator"
# These programs end before Java's optimising compiler and parallel collector pay off.
SHORT_JAVA = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
STEP_TIMEOUT_S = 900
MAVEN_COPY = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies"
MONO_LIBRARIES = ["System.ComponentModel.DataAnnotations", "System.Net.Http", "System.Runtime.Serialization", "System.Web"]
NEWTONSOFT = "/usr/lib/cli/Newtonsoft.Json-5.0/Newtonsoft.Json.dll"

# The options of openapi-generator for each example, as on the page.
OPTIONS = {
    "typescript": "-g typescript-fetch --additional-properties=npmName=quorate-client,supportsES6=true",
    "python": "-g python --additional-properties=packageName=quorate_client",
    "go": "-g go --http-user-agent=quorate-go "
          "--additional-properties=packageName=quorate,disallowAdditionalPropertiesIfNotPresent=false",
    "java": "-g java --additional-properties=library=native,containerDefaultToNull=true,invokerPackage=quorate.client,"
            "apiPackage=quorate.client.api,modelPackage=quorate.client.model",
    "rust": "-g rust --additional-properties=packageName=quorate_client --type-mappings=file=reqwest::Body",
    "csharp": "-g csharp --additional-properties=library=httpclient,targetFramework=netstandard2.0,packageName=Quorate.Client",
}
# The commands of other generators, as on the page. They run beside openapi.yaml.
COMMANDS = {
    "oapi-codegen": "go run github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen@v2.9.0 "
                    "-generate types,client -package quorate -o quorate/client.go openapi.yaml",
    "openapi-fetch": "npx openapi-typescript openapi.yaml -o quorate.d.ts",
    "openapi-python-client": "openapi-python-client generate --path openapi.yaml --meta none",
}


def run(*command, cwd, **environment):
    result = subprocess.run(list(map(str, command)), cwd=cwd, timeout=STEP_TIMEOUT_S, stdout=subprocess.PIPE,
                            stderr=subprocess.STDOUT, text=True, env={**os.environ, **environment}, check=False)
    assert result.returncode == 0, f"{' '.join(map(str, command))}\n{result.stdout[-8000:]}"
    return result.stdout


def generate(name, folder):
    """Puts openapi-generator's client into `folder`/client."""
    run("java", *SHORT_JAVA, "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
        "-jar", GENERATOR / "openapi-generator-cli.jar",
        "generate", "-i", "openapi.yaml", "-o", "client", *OPTIONS[name].split(),
        "--global-property", "apiTests=false,modelTests=false,apiDocs=false,modelDocs=false", cwd=folder)


def install_from_npm(folder):
    run("npm", "install", "--silent", "--no-audit", "--no-fund", "--no-package-lock", "--prefer-offline", cwd=folder)


@functools.cache
def libsql_example() -> pathlib.Path:
    """Returns a copy of docs/guides/libsql with the published clients, which the tests of this process share."""
    folder = ROOT / "build/sdk/libsql"
    shutil.copytree(ROOT / "docs/guides/libsql", folder, dirs_exist_ok=True)
    install_from_npm(folder)
    return folder


def build_typescript(folder):
    install_from_npm(folder)
    tsc = folder / "node_modules/.bin/tsc"
    if not (folder / "client/dist").exists():  # npm has compiled it, unless it is set to run no scripts
        run(tsc, cwd=folder / "client")
    run(tsc, cwd=folder)
    return ["node", folder / "dist/example.js"]


def build_python(folder):
    environment = GENERATOR / "python"
    python = environment / "bin/python"
    if not (environment / "bin/pip").exists():
        run("/usr/bin/python3", "-m", "venv", environment, cwd=folder)
    run(python, "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "-r", "requirements.txt", cwd=folder)
    run(python, "-W", "error", "-c", "import quorate_client", cwd=folder / "client")
    return ["env", f"PYTHONPATH={folder / 'client'}", python, folder / "example.py"]


def build_go(folder):
    run("go", "mod", "edit", "-module=quorate", cwd=folder / "client")
    run("go", "build", "-o", "example", ".", cwd=folder)
    return [folder / "example"]


def build_java(folder):
    jars = GENERATOR / "java"
    if not jars.is_dir():
        run("mvn", "--quiet", "--batch-mode", MAVEN_COPY, f"-DoutputDirectory={GENERATOR / 'fetched'}",
            cwd=folder / "client")
        (GENERATOR / "fetched").rename(jars)
    classes = folder / "classes"
    sources = [*(folder / "client/src/main/java").rglob("*.java"), folder / "Example.java"]
    run("javac", *(f"-J{flag}" for flag in SHORT_JAVA), "-nowarn", "-d", classes, "-cp", f"{jars}/*", *sources,
        cwd=folder)
    return ["java", *SHORT_JAVA, "-cp", f"{classes}:{jars}/*", "Example"]


def build_rust(folder):
    target = TOOLS / f"sdk-{folder.name}"
    run("cargo", "build", "--quiet", cwd=folder, CARGO_TARGET_DIR=str(target))
    return [target / "debug/quorate-example"]


def build_csharp(folder):
    """With Mono, for Debian has no other compiler."""
    shutil.copy(NEWTONSOFT, folder)
    sources = [*(folder / "client/src/Quorate.Client").rglob("*.cs"), ROOT / "tests/sdk/stand_ins.cs", "Example.cs"]
    run("mcs", "-langversion:latest", "-out:example.exe", f"-r:{NEWTONSOFT}", *(f"-r:{name}" for name in MONO_LIBRARIES),
        *sources, cwd=folder)
    return ["mono", folder / "example.exe"]


def build_oapi_codegen(folder):
    run(*COMMANDS["oapi-codegen"].split(), cwd=folder)
    run("go", "mod", "tidy", cwd=folder)
    run("go", "build", "-o", "example", ".", cwd=folder)
    return [folder / "example"]


def build_openapi_fetch(folder):
    install_from_npm(folder)
    run(*COMMANDS["openapi-fetch"].split(), cwd=folder)
    run("npx", "tsc", cwd=folder)
    return ["node", folder / "dist/example.js"]


def build_openapi_python_client(folder):
    programs = TOOLS / "sdk-openapi-python-client/bin"
    if not (programs / "openapi-python-client").exists():
        run("/usr/bin/python3", "-m", "venv", programs.parent, cwd=folder)
        run(programs / "pip", "install", "--quiet", "openapi-python-client==0.29.1", cwd=folder)
    run(*COMMANDS["openapi-python-client"].split(), cwd=folder, PATH=f"{programs}:{os.environ['PATH']}")
    return [programs / "python", folder / "example.py"]


BUILDERS = {
    "typescript": build_typescript, "python": build_python, "go": build_go, "java": build_java, "rust": build_rust,
    "csharp": build_csharp, "oapi-codegen": build_oapi_codegen, "openapi-fetch": build_openapi_fetch,
    "progenitor": build_rust, "openapi-python-client": build_openapi_python_client,
}


def build(name):
    """Returns the command line of the built example, without its arguments."""
    folder = ROOT / "build/sdk" / name
    shutil.rmtree(folder, ignore_errors=True)
    shutil.copytree(ROOT / "docs/guides/sdk" / name, folder)
    shutil.copy(ROOT / "openapi.yaml", folder)
    if name in OPTIONS:
        generate(name, folder)
    return list(map(str, BUILDERS[name](folder)))


if __name__ == "__main__":
    print(*build(sys.argv[1]))
