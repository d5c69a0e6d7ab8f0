// Serves pods/NAME/exec over WebSocket and SPDY. The commands are only played.
import type { Duplex } from "node:stream";
import type { Answer, Backend, Call } from "../call.ts";
import { asObjects, asString, at, type JsonObject } from "../json.ts";
import { type PlayCommand, type Played, type PodRun, playCommand } from "../pods/commands.ts";
import { inTerminal, isShell, PlayedShell } from "../pods/shell.ts";
import { isYes } from "../request.ts";
import { badRequest, forbidden } from "../status.ts";
import { acceptSpdy, acceptWebSocket, type Channel, type ExecConnection } from "./exec-connections.ts";

const CHUNK_BYTES = 32 * 1024;

export class PodExecs {
  /** Every command that was started, in order. */
  readonly runs: PodRun[] = [];
  /** Every interactive shell that was started, in order. */
  readonly shells: PlayedShell[] = [];
  /** Set by a test to play commands its own way. */
  play: PlayCommand | undefined;
  readonly #open = new Set<Duplex>();
  readonly #hasService: NonNullable<PodRun["hasService"]>;

  constructor(hasService: NonNullable<PodRun["hasService"]>) {
    this.#hasService = hasService;
  }

  get openStreams(): number {
    return this.#open.size;
  }

  open({ registry, authorizer }: Backend, call: Call): Answer {
    const { namespace, name } = call.path;
    // Since 1.35 a WebSocket needs `create` besides the `get` of its method.
    const asked = { verb: "create", group: "", resource: "pods", subresource: "exec", namespace, name };
    if (!authorizer.allows(call.user, asked))
      throw forbidden({ group: "", plural: "pods" }, name, authorizer.refusalText(call.user, asked));
    const pod = registry.get(call.kind, call.path);
    const containers = ["containers", "initContainers"].flatMap((list) => asObjects(at(pod, "spec", list)));
    const wanted = call.query.get("container") ?? asString(containers[0]?.name);
    const container = containers.find((one) => one.name === wanted);
    if (container === undefined) throw badRequest(`container ${wanted} is not valid for pod ${name}`);
    const { req: request, socket } = call.response;
    if (socket === null || request.headers.upgrade === undefined) throw badRequest("Upgrade request required");
    const run = { namespace, pod: name, container, command: call.query.getAll("command"), stdin: undefined };
    call.response.detachSocket(socket);
    this.#open.add(socket.on("close", () => this.#open.delete(socket)));
    const accept = request.headers.upgrade === "SPDY/3.1" ? acceptSpdy : acceptWebSocket;
    accept(request, socket, (stream) => void this.#serve(stream, run, call));
    return { kind: "streamed" };
  }

  /** Plays the command of a container, which needs no stream. */
  start(run: PodRun): Played {
    this.runs.push(run);
    return this.#play(run);
  }

  #play(run: PodRun): Played {
    return this.play?.(run) ?? playCommand({ ...run, hasService: this.#hasService });
  }

  #playInTerminal(run: PodRun, stream: ExecConnection): Played | Promise<Played> {
    const own = this.play?.(run);
    if (own !== undefined) return own;
    if (!isShell(run.command) || stream.listen === undefined) return inTerminal(this.#play(run));

    const shell = new PlayedShell({
      print: (bytes) => send(stream, "stdout", bytes),
      play: (command) => this.#play({ ...run, command }),
    });
    this.shells.push(shell);
    stream.listen({ onKeys: (bytes) => shell.type(bytes), onResize: (size) => shell.resize(size.Width, size.Height) });
    return Promise.race([shell.exited, stream.input.then(() => "cut" as const)]).then((end) => ({ end }));
  }

  closeAll(): void {
    for (const socket of this.#open) socket.destroy();
  }

  async #serve(stream: ExecConnection, started: PodRun, { query }: Call): Promise<void> {
    const index = this.runs.push(started) - 1;
    const run = isYes(query.get("tty")) ? { ...started, hasTerminal: true } : await withInput(started, stream, query);
    this.runs[index] = run;
    const played = run.hasTerminal === true ? this.#playInTerminal(run, stream) : this.#play(run);
    const { stdout = "", stderr = "", end = 0, until } = played instanceof Promise ? await played : played;
    // The server begins with an empty message, to say that the stream is ready.
    await send(stream, "stdout", "");
    await send(stream, "stdout", stdout);
    await send(stream, "stderr", stderr);
    await until;
    if (end === "cut") return stream.terminate();
    await send(stream, "error", JSON.stringify(statusFor(end)));
    stream.close();
  }
}

async function withInput(run: PodRun, stream: ExecConnection, query: Call["query"]): Promise<PodRun> {
  return isYes(query.get("stdin")) ? { ...run, stdin: await stream.input } : run;
}

async function send(stream: ExecConnection, channel: Channel, data: string | Uint8Array): Promise<void> {
  const bytes = Buffer.from(data);
  for (let from = 0; from === 0 || from < bytes.length; from += CHUNK_BYTES)
    await stream.send(channel, bytes.subarray(from, from + CHUNK_BYTES));
}

/** Source: k8s.io/kubelet pkg/cri/streaming/remotecommand/exec.go. */
function statusFor(end: Exclude<Played["end"], "cut" | undefined>): JsonObject {
  if (end === 0) return { metadata: {}, status: "Success" };
  const failed = { metadata: {}, status: "Failure" };
  if (typeof end !== "number") {
    const message = `Internal error occurred: error executing command in container: ${end.failure}`;
    return { ...failed, message, reason: "InternalError", code: 500 };
  }
  return {
    ...failed,
    message: `command terminated with non-zero exit code: ${end}`,
    reason: "NonZeroExitCode",
    details: { causes: [{ reason: "ExitCode", message: String(end) }] },
  };
}
