"""Reads deploy/*.yaml as Docker Compose and Kubernetes do, as far as the files use them."""

import os
import re

import yaml

from containers import ROOT, USER, Container, image

# This machine's programs stand in for theirs.
IMAGES = ("quorate", "python:3.13-slim")


def compose(name, folder, host_paths=None):
    """The containers that deploy/NAME describes, by the names of their services. `host_paths` has a stand-in for
    each absolute path that it mounts."""
    description = yaml.safe_load((ROOT / "deploy" / name).read_text(encoding="utf-8"))
    volumes = {volume: folder / "volumes" / volume for volume in description["volumes"]}
    for path in volumes.values():
        path.mkdir(parents=True)
    volumes |= host_paths or {}
    containers = {}
    for service, settings in description["services"].items():
        assert settings.get("image") in IMAGES or settings["build"]["dockerfile_inline"].startswith("FROM quorate\n")
        command = settings.get("command", [] if "entrypoint" in settings else image()["command"])
        command = [*settings.get("entrypoint", image()["entrypoint"]), *command]
        mounts = {}
        for entry in settings["volumes"]:
            volume, path = entry.removesuffix(":ro").split(":")
            mounts[path] = ROOT / "deploy" / volume if volume.startswith("./") else volumes[volume]
        containers[service] = Container(
            [service], [part.replace("$$", "$") for part in command], settings.get("environment", {}), mounts,
            user={"root": 0, None: USER}[settings.get("user")])
    return containers


def kubernetes_objects():
    """Those of deploy/kubernetes.yaml, by kind and name."""
    objects = yaml.safe_load_all((ROOT / "deploy/kubernetes.yaml").read_text(encoding="utf-8"))
    return {(each["kind"], each["metadata"]["name"]): each["spec"] for each in objects}


def expand(text, environment):
    return re.sub(r"\$\((\w+)\)", lambda match: environment[match[1]], text)


def node_environment(name, container, secrets):
    references = [source["secretRef"] for source in container["envFrom"]]
    # As in Kubernetes, a pod does not start without a Secret that is not optional.
    sources = [secrets / each["name"] for each in references
               if (secrets / each["name"]).exists() or not each.get("optional")]
    environment = {path.name: path.read_text(encoding="utf-8") for source in sources for path in source.iterdir()}
    for variable in container["env"]:
        if "valueFrom" in variable:
            assert variable["valueFrom"] == {"fieldRef": {"fieldPath": "metadata.name"}}
        # Only what comes earlier in the list is replaced.
        environment[variable["name"]] = expand(variable.get("value", name), environment)
    return environment


def kubernetes(folder, secret):
    """The pods of deploy/kubernetes.yaml. `secret` is a directory with the files of the Secret, beside the others."""
    stateful_set = kubernetes_objects()["StatefulSet", "quorate"]
    pod = stateful_set["template"]["spec"]
    assert pod["securityContext"]["runAsUser"] == pod["securityContext"]["fsGroup"] == USER
    assert "initContainers" not in pod
    (container,) = pod["containers"]
    containers = {}
    for number in range(stateful_set["replicas"]):
        name = f"quorate-{number}"
        environment = node_environment(name, container, secret.parent)
        sources = {volume["name"]: secret.parent / volume["secret"]["secretName"] for volume in pod["volumes"]}
        sources["data"] = folder / "volumes" / name
        sources["data"].mkdir(parents=True)
        sources["data"].chmod(0o770)
        mounts = {mount["mountPath"]:
                  sources[mount["name"]] / mount.get("subPath", expand(mount.get("subPathExpr", ""), environment))
                  for mount in container["volumeMounts"]}
        for path in sources.values():
            give_to_group(path)
        containers[name] = Container([name, f"{name}.{stateful_set['serviceName']}"],
                                     [*image()["entrypoint"], *image()["command"]], environment, mounts)
    return containers


def mount_pods(folder, sources):
    """The pods of deploy/kubernetes-mount.yaml, each as its sidecar, the sidecar's startup probe and its application.
    `sources` has a directory for each Secret and ConfigMap."""
    deployment = yaml.safe_load((ROOT / "deploy/kubernetes-mount.yaml").read_text(encoding="utf-8"))["spec"]
    pod = deployment["template"]["spec"]
    (sidecar,), (application,) = pod["initContainers"], pod["containers"]
    assert sidecar["image"] == "quorate" and sidecar["restartPolicy"] == "Always"
    pods = []
    for number in range(deployment["replicas"]):
        name = f"app-{number}"
        volumes = pod_volumes(name, pod, folder, sources)
        pods.append((pod_container(name, sidecar, volumes, sources), sidecar["startupProbe"]["exec"]["command"],
                     pod_container(name, application, volumes, sources)))
    return pods


def pod_volumes(name, pod, folder, sources):
    volumes = {}
    for volume in pod["volumes"]:
        if "emptyDir" in volume:
            volumes[volume["name"]] = folder / "volumes" / name / volume["name"]
            volumes[volume["name"]].mkdir(parents=True)
            volumes[volume["name"]].chmod(0o777)
        else:
            source = volume["secret"]["secretName"] if "secret" in volume else volume["configMap"]["name"]
            volumes[volume["name"]] = sources / source
    return volumes


def pod_container(pod, settings, volumes, sources):
    def value(variable):
        if "value" in variable:
            return variable["value"]
        reference = variable["valueFrom"]["secretKeyRef"]
        return (sources / reference["name"] / reference["key"]).read_text(encoding="utf-8")

    modes = {"Bidirectional": "shared", "HostToContainer": "slave", None: "private"}
    propagation = {mount["mountPath"]: modes[mount.get("mountPropagation")] for mount in settings["volumeMounts"]}
    assert "shared" not in propagation.values() or settings["securityContext"]["privileged"]
    return Container([f"{pod}-{settings['name']}"],
                     [*settings.get("command", image()["entrypoint"]), *settings.get("args", [])],
                     {variable["name"]: value(variable) for variable in settings.get("env", [])},
                     {mount["mountPath"]: volumes[mount["name"]] for mount in settings["volumeMounts"]},
                     user=settings["securityContext"]["runAsUser"], propagation=propagation, pod=pod)


def give_to_group(folder):
    """As Kubernetes does for fsGroup."""
    for path in [folder, *folder.iterdir()]:
        os.chown(path, 0, USER)
