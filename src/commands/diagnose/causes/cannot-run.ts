// Finds containers whose program never starts: a bad command, a failing hook, or a refusal by the kubelet or the runtime.

import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { containerWith, eventsOfContainer, type Trouble } from "../../../kubernetes/health/container-trouble.ts";
import { type Container, containerText } from "../../../kubernetes/health/containers.ts";
import { brief } from "../brief.ts";
import type { Cause } from "../cause.ts";
import { nameOf } from "../named.ts";
import { formatPodCount, groupPodsBySymptom, onWorkload, problemSince } from "../pod-groups.ts";
import { releaseBehind, rollbackSteps } from "../release.ts";
import { oneNodeEvidence } from "../restarts.ts";
import type { World } from "../world.ts";
import { lackingIn } from "./missing-settings.ts";

interface StartFailure {
  /** The message of the kubelet, the runtime or the log. */
  readonly said: string;
  readonly what: string;
}
type Look = (world: World, pod: KubeObject, container: Container) => StartFailure | null;

/** Error messages of runc, shells and the kernel. */
const execErrors =
  /executable file not found|no such file|not found|permission denied|exec format error|cannot execute/i;

/** Strips the chain of programs that passed the error on. */
const innermost = (said: string): string =>
  brief(said.replace(/^.*(?:container process|container init|desc =):? /s, "").replace(/: unknown$/, ""), 160);

const command: Look = (world, pod, { end, name, waitsBecause }) => {
  const log = world.log(pod, name).split("\n");
  const isRefused = end === null || ["StartError", "ContainerCannotRun"].includes(end.reason);
  const texts = [
    end?.message ?? "",
    waitsBecause,
    isRefused ? "" : (log.findLast((line) => execErrors.test(line)) ?? ""),
  ];
  const said = (
    texts.find((text) => execErrors.test(text)) ??
    (end?.message || (isRefused ? waitsBecause : ""))
  ).trim();
  // A mount or a working directory can be missing too.
  if (isRefused && !(/\bexec\b/.test(said) && execErrors.test(said)))
    return { said: said || "StartError", what: `the container runtime refuses it${said && `: ${innermost(said)}`}` };
  const program =
    /exec: \\?"([^"\\]+)|exec (\.?\/\S+):|(?:^|: )([\w./-]+): (?:not found|command not found|permission denied)/i.exec(
      said,
    );
  const named = program?.[1] ?? program?.[2] ?? program?.[3] ?? "its command";
  const what = /exec format/i.test(said)
    ? `${named} is built for another kind of processor`
    : /permission denied|cannot execute/i.test(said) || (end?.exitCode === 126 && !execErrors.test(said))
      ? `${named} may not be executed`
      : `its image has no ${named === "its command" ? "such command" : `command ${named}`}`;
  return { said: brief(said, 500) || `Exit code ${end?.exitCode}.`, what };
};

const hook: Look = (world, pod, container) => {
  const [failed] = eventsOfContainer(world, pod, container, "FailedPostStartHook");
  return {
    said: textAt(failed, "message") || container.waitsBecause || container.waits,
    what: "its postStart hook fails",
  };
};

const creation: Look = (_, __, { waits, waitsBecause }) => {
  if (lackingIn(waitsBecause) !== null) return null;
  const what = /runAsNonRoot and image will run as root/.test(waitsBecause)
    ? "runAsNonRoot is set, and its image runs as root"
    : /runAsNonRoot and image has non-numeric user/.test(waitsBecause)
      ? "runAsNonRoot is set, and its image names its user without a number"
      : innermost(waitsBecause) || waits;
  return { said: waitsBecause || waits, what };
};

const quoted: Look = (_, __, { waits, waitsBecause, lastEnd }) => {
  const isOfEnd = lastEnd !== null && ["", "CrashLoopBackOff"].includes(waits);
  const [reason, message] = isOfEnd ? [lastEnd.reason, lastEnd.message] : [waits, waitsBecause];
  return {
    said: isOfEnd ? `It ended with exit code ${lastEnd.exitCode}.` : `It waits with the reason ${waits}.`,
    what: `${reason}${message === "" ? "" : `: ${brief(message, 200)}`}`,
  };
};

const failing = (cause: Omit<Cause, "find">, trouble: Trouble, look: Look): Cause => ({
  ...cause,
  find: (world) =>
    groupPodsBySymptom(world, (pod) => {
      const container = containerWith(world, pod, trouble);
      const found = container === undefined ? null : look(world, pod, container);
      if (container === undefined || found === null) return null;
      // What follows a colon is quoted, and may name the pod.
      const key = `${container.name} ${found.what.split(/[:"]/)[0]}`;
      return { ...found, key, container, since: problemSince(world, pod, ["BackOff", "Failed"]) };
    }).map((group) => {
      const release = releaseBehind(world, group);
      const { container, said, what } = group.sign;
      const verb = trouble === "other" ? "run" : "start";
      return {
        ...onWorkload(group),
        says: `${containerText(container)} of ${formatPodCount(world, group)} can't ${verb}: ${what}`,
        evidence: [
          { says: said, weight: trouble === "other" ? 75 : 90 },
          ...(release?.evidence ?? []),
          ...oneNodeEvidence(world, group),
        ],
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
      shownBy: "PostStartHookError in the pod's status, or the event FailedPostStartHook.",
      fix: "Correct lifecycle.postStart in the pod template.",
    },
    "hook",
    hook,
  ),
  failing(
    {
      slug: "command-cannot-run",
      layer: "container",
      means: "A container's command is not in its image, may not be executed, or is built for another processor.",
      shownBy:
        "Exit code 126 or 127, StartError in the pod's status, or the runtime's error as the only line of the log.",
      fix: "Correct command and args in the pod template, or the image. If it began with a release, roll back.",
    },
    "command",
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
    "not-created",
    creation,
  ),
  failing(
    {
      slug: "container-fails",
      layer: "container",
      means: "A container waits or has ended for a reason that no other cause names.",
      shownBy: "The reason and the message in the pod's status, which are quoted.",
      fix: "Correct what the message names, or read the log of the kubelet on the pod's node.",
    },
    "other",
    quoted,
  ),
];
