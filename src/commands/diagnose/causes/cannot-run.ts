// Finds containers whose program never starts: a bad command, a failing hook or a refusal by the runtime.

import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Cause } from "../cause.ts";
import { type Container, containersOf, isFailing } from "../containers.ts";
import { nameOf } from "../named.ts";
import { formatPodCount, groupPodsBySymptom, isWanted, onWorkload, problemSince } from "../pod-groups.ts";
import { releaseBehind, rollbackSteps } from "../release.ts";
import type { World } from "../world.ts";
import { lackingIn } from "./missing-settings.ts";

interface StartFailure {
  readonly key: string;
  readonly since: number | null;
  readonly container: string;
  readonly said: string;
  readonly what: string;
}

/** Error messages of runc, shells and the kernel. */
const execErrors =
  /executable file not found|no such file|not found|permission denied|exec format error|cannot execute/i;

function command(world: World, pod: KubeObject, container: Container): StartFailure | null {
  const { end, name, waits, waitsBecause } = container;
  const isRefused = ["StartError", "ContainerCannotRun"].includes(end?.reason ?? "");
  if (!isRefused && ![126, 127].includes(end?.exitCode ?? 0) && waits !== "RunContainerError") return null;
  const log =
    world
      .log(pod, name)
      .split("\n")
      .findLast((line) => execErrors.test(line)) ?? "";
  const said =
    [end?.message ?? "", waitsBecause, log].find((text) => execErrors.test(text)) ?? end?.message ?? waitsBecause;
  const program =
    /exec: "([^"]+)"|exec (\/\S+):|(?:^|: )([\w./-]+): (?:not found|command not found|permission denied)/i.exec(said);
  const named = program?.[1] ?? program?.[2] ?? program?.[3] ?? "its command";
  const what =
    /permission denied|cannot execute/i.test(said) || (end?.exitCode === 126 && !execErrors.test(said))
      ? `${named} may not be executed`
      : /exec format/i.test(said)
        ? `${named} is built for another kind of processor`
        : execErrors.test(said) || end?.exitCode === 127
          ? `its image has no ${named === "its command" ? "such command" : `command ${named}`}`
          : "the container runtime refuses it";
  return {
    key: `${name} ${what}`,
    since: null,
    container: name,
    said: said.trim() || `Exit code ${end?.exitCode}.`,
    what,
  };
}

function hook(world: World, pod: KubeObject, container: Container): StartFailure | null {
  const failed = world.events(nameOf(pod)).find((event) => textAt(event, "reason") === "FailedPostStartHook");
  const isWaiting = /^(PreCreate|PreStart|PostStart)HookError$/.test(container.waits);
  if (!isWaiting && (failed === undefined || container.spec === undefined || !hasHook(container))) return null;
  const said = textAt(failed, "message") || container.waitsBecause || container.waits;
  return { key: container.name, since: null, container: container.name, said, what: "its postStart hook fails" };
}

const hasHook = ({ spec }: Container): boolean => JSON.stringify(spec).includes('"postStart"');

function creation(_: World, __: KubeObject, { name, waits, waitsBecause }: Container): StartFailure | null {
  if (!["CreateContainerError", "CreateContainerConfigError"].includes(waits) || lackingIn(waitsBecause) !== null)
    return null;
  const what = /runAsNonRoot/.test(waitsBecause)
    ? "runAsNonRoot is set, and its image runs as root"
    : "the container runtime can't create it";
  return { key: `${name} ${what}`, since: null, container: name, said: waitsBecause || waits, what };
}

const failing = (
  cause: Pick<Cause, "slug" | "layer" | "means" | "shownBy" | "fix">,
  look: (world: World, pod: KubeObject, container: Container) => StartFailure | null,
): Cause => ({
  ...cause,
  find: (world) =>
    groupPodsBySymptom(world, (pod) => {
      if (!isWanted(pod)) return null;
      const found = containersOf(pod)
        .filter((one) => isFailing(one, world.at))
        .map((one) => look(world, pod, one))
        .find((one) => one !== null);
      return found === undefined ? null : { ...found, since: problemSince(world, pod, ["BackOff", "Failed"]) };
    }).map((group) => {
      const release = releaseBehind(world, group);
      const { container, said, what } = group.sign;
      return {
        ...onWorkload(group),
        says: `container ${container} of ${formatPodCount(world, group)} can't start: ${what}`,
        evidence: [{ says: said, weight: 90 }, ...(release?.evidence ?? [])],
        next: [
          ...rollbackSteps(release, group.workload),
          { kind: "run", label: "Events", verb: "events", on: nameOf(group.pods[0] ?? group.workload) },
        ],
      };
    }),
});

export const cannotRun: readonly Cause[] = [
  failing(
    {
      slug: "hook-fails",
      layer: "configuration",
      means: "A container is ended right after its start, because its postStart hook fails.",
      shownBy: "HookError in the pod's status, or the event FailedPostStartHook.",
      fix: "Correct lifecycle.postStart in the pod template.",
    },
    hook,
  ),
  failing(
    {
      slug: "command-cannot-run",
      layer: "container",
      means: "A container's command is not in its image, or may not be executed.",
      shownBy: "Exit code 126 or 127, or StartError in the pod's status.",
      fix: "Correct command and args in the pod template, or the image. If it began with a release, roll back.",
    },
    command,
  ),
  failing(
    {
      slug: "container-not-created",
      layer: "container",
      means: "The kubelet or the container runtime refuses a container as it is specified.",
      shownBy: "CreateContainerError or CreateContainerConfigError in the pod's status.",
      fix: "Correct what the message names, often the security context.",
    },
    creation,
  ),
];
