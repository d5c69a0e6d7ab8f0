// Opens the stream into the pod, and carries bytes between it, the recorder and the terminal. No byte waits for a promise.

import type { PodTerminal, TerminalCall } from "../../core/ports/pod-terminal.ts";
import { refuse } from "../../core/refusal.ts";
import { endings, refusedEnding, streamEnding } from "./endings.ts";
import { checkSamePod } from "./find-pod.ts";
import { openedNotice } from "./notices.ts";
import type { OpenShell } from "./open.ts";
import type { Recorder } from "./recording/index.ts";
import type { Ending, Session, StoredShell } from "./session.ts";

interface Stream extends OpenShell {
  readonly stored: StoredShell;
  readonly recorder: Recorder;
}

const openWithinMs = 30_000;
/** Dragging a window sends some sixty sizes a second. */
const resizeEveryMs = 50;

/** Returns why the stream did not start, or null once bytes flow. They stop with the session. */
export async function startStream(session: Session, stream: Stream): Promise<Ending | null> {
  const { shell, cluster, stored, recorder } = stream;
  const { connection, signal } = session;
  const { size } = connection;
  let onOutput: TerminalCall["onOutput"] = () => undefined;

  void recorder.failed.then((cause) => session.end(endings[cause]));
  // The session may have ended while the shell was being stored as open.
  if (session.isOver()) return null;

  session.isSent = true;
  const pod = await cluster.terminal({
    pod: stored.pod.ref,
    container: shell.target.container,
    command: shell.target.command,
    shellId: shell.id,
    size,
    deadlineMs: openWithinMs,
    checkBeforeSend: async () => (session.isOver() ? refuse("halted", "The shell has ended.", "") : null),
    onOutput: (bytes) => onOutput(bytes),
  });
  if (pod.kind === "refused") return { ...refusedEnding(pod.refusal), cause: "not-started" };
  if (pod.kind === "unknown") return { cause: "stream-lost", why: pod.says };

  const close = (): void => pod.close("The bot ended the shell.");
  if (session.isOver()) close();
  signal.addEventListener("abort", close);

  const replaced = await checkSamePod(cluster, stored.pod);
  if (replaced !== null) return refusedEnding(replaced);
  if (session.isOver()) return null;

  session.say(openedNotice(shell, stored.grant), "opened");
  session.isOpen = true;
  onOutput = forwardOutput(session, pod, recorder);
  connection.onInput = (bytes) => {
    if (!pod.write(bytes)) connection.pauseUntil(pod.drained());
  };
  connection.onResize = forwardSize(session, pod, recorder);
  if (connection.size !== size) connection.onResize();

  void pod.ended.then((end) => session.end(streamEnding(end)));
  pod.resume();
  return null;
}

/** The pod is paused for as long as the recorder or the terminal is behind. */
function forwardOutput(session: Session, pod: PodTerminal, recorder: Recorder): (bytes: Uint8Array) => void {
  const { connection } = session;
  let waits = 0;

  const pauseUntil = async (drained: Promise<void>): Promise<void> => {
    waits += 1;
    pod.pause();
    await drained;
    waits -= 1;
    if (waits === 0) pod.resume();
  };

  return (bytes) => {
    if (session.isOver()) return;

    if (!recorder.output(bytes)) void pauseUntil(recorder.drained());
    if (!connection.write(bytes)) void pauseUntil(connection.drained());
  };
}

/** Of sizes that come faster than the pod takes them, only the last is sent. */
function forwardSize({ connection, deps, signal }: Session, pod: PodTerminal, recorder: Recorder): () => void {
  let isSending = false;

  const sendLatest = async (): Promise<void> => {
    isSending = true;
    for (let sent = null; sent !== connection.size && !signal.aborted;) {
      sent = connection.size;
      recorder.resize(sent);
      pod.resize(sent);
      await Promise.all([pod.drained(), deps.clock.wait(resizeEveryMs, signal)]);
    }
    isSending = false;
  };

  return () => {
    if (!isSending) void sendLatest();
  };
}
