// Renders the fake `helm`'s dry runs in this process. A change takes a dozen, and Node's start costs far more than each.
import { type AddressInfo, createServer, type Socket } from "node:net";
import { resolve } from "node:path";
import { createInterface } from "node:readline";
import { renderRelease } from "./fake-helm-render.ts";
import type { Teardown } from "./test-env.ts";

/** Calls `onListening` with lines of bash that answer `helm upgrade|install NAME CHART --namespace=NAMESPACE … --dry-run=server`. */
export function serveDryRuns(t: Teardown, onListening: (bash: string) => void): void {
  const server = createServer((socket) => void answer(socket));
  server.listen(0, "127.0.0.1", () => onListening(clientFor((server.address() as AddressInfo).port)));
  t.after(async () => void server.close());
}

const clientFor = (port: number): string => `if [[ " $* " == " "@(upgrade|install)" "*" --dry-run=server "* ]]; then
  exec 3<>/dev/tcp/127.0.0.1/${port}
  printf '%s\\n' "$PWD" "$2" "$3" "\${4#--namespace=}" "$(cat)" >&3
  exec cat <&3
fi`;

async function answer(socket: Socket): Promise<void> {
  try {
    const [directory = "", name = "", chart = "", namespace, values = ""] = await readLines(socket, 5);
    socket.end(JSON.stringify({ namespace, ...(await renderRelease(name, resolve(directory, chart), values)) }));
  } catch {
    // The bot may have ended the program and removed its folder. Otherwise it reports that Helm printed no release.
    socket.destroy();
  }
}

async function readLines(socket: Socket, count: number): Promise<readonly string[]> {
  const lines: string[] = [];
  for await (const line of createInterface({ input: socket.on("error", () => socket.destroy()) })) {
    lines.push(line);
    if (lines.length === count) break;
  }
  return lines;
}
