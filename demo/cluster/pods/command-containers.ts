// Plays the container of a command in a Job, and ephemeral containers. No process is ever started.
import { type ControllerContext, kindOf, now, nowMs } from "../controllers/context.ts";
import { asList, asObject, asObjects, asString, at, type JsonObject } from "../json.ts";
import { type KubeObject, keyOf } from "../object.ts";
import type { Ending } from "./pod-status.ts";

/** Writes the log at once, and calls `end` when the command is over. */
export function playContainer(
  context: ControllerContext,
  { pod, container }: { readonly pod: KubeObject; readonly container: JsonObject },
  end: (ending: Ending) => void,
): void {
  const { name, namespace = "", uid = "" } = pod.metadata;
  const command = asList(container.command).map((word) => asString(word).split("$$").join("$"));
  const played = context.play({ namespace, pod: name, container, command, stdin: undefined });
  const { stdout = "", stderr = "", end: exit = 0, until } = played;
  const text = [stdout, stderr].map((part) => Buffer.from(part).toString()).join("");
  const of = { podUid: uid, container: asString(container.name), run: 0 };
  for (const line of text === "" ? [] : text.replace(/\n$/, "").split("\n"))
    context.logs.write(of, { timeMs: nowMs(context), text: line });
  const startedAt = now(context);
  const result: Omit<Ending, "startedAt" | "finishedAt"> =
    typeof exit === "number"
      ? { reason: exit === 0 ? "Completed" : "Error", exitCode: exit }
      : { reason: "StartError", exitCode: 128, message: exit === "cut" ? "" : exit.failure };
  void Promise.resolve(until).then(() =>
    context.registry.timeline.after(0, () => end({ ...result, startedAt, finishedAt: now(context) })),
  );
}

/** Starts those that have no status yet. */
export function startEphemeralContainers(context: ControllerContext, pod: KubeObject): void {
  const started = asObjects(at(pod, "status", "ephemeralContainerStatuses")).map(({ name }) => name);
  for (const container of asObjects(at(pod, "spec", "ephemeralContainers"))) {
    if (started.includes(container.name)) continue;
    setState(context, { pod, container }, { running: { startedAt: now(context) } });
    playContainer(context, { pod, container }, (end) =>
      setState(context, { pod, container }, { terminated: { ...end } }),
    );
  }
}

function setState(
  context: ControllerContext,
  { pod, container }: { readonly pod: KubeObject; readonly container: JsonObject },
  state: JsonObject,
): void {
  if (context.registry.storage.get("/pods", keyOf(pod))?.metadata.uid !== pod.metadata.uid) return;
  const [name, image] = [asString(container.name), asString(container.image)];
  const status = { name, image, imageID: "", ready: false, restartCount: 0, state };
  const options = { manager: "kubelet", subresource: "status" };
  context.registry.update(kindOf(context, "/pods"), keyOf(pod), options, (current) => {
    const others = asObjects(at(current, "status", "ephemeralContainerStatuses")).filter((one) => one.name !== name);
    return { ...current, status: { ...asObject(current.status), ephemeralContainerStatuses: [...others, status] } };
  });
}
