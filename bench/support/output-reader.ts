// Reads a gigabyte from exec-server.ts as the bot does, and tells its parent how many bytes that added to its peak memory.
import { Agent } from "undici";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { cleanStream } from "../../src/dispatch/output/clean.ts";
import { createOutputCollector } from "../../src/features/exec/collector.ts";
import { readExecStream } from "../../src/integrations/kubernetes/exec/stream.ts";
import { openWebSocket } from "../../src/integrations/kubernetes/exec/websocket.ts";
import { sendUpgrade } from "../../src/integrations/kubernetes/upgrade.ts";
import { peakBytesOf } from "../processes.ts";

const { origin, ca } = JSON.parse(process.argv[2] ?? "{}") as { readonly origin: string; readonly ca: string };
const headers = { "sec-websocket-version": "13", "sec-websocket-key": Buffer.alloc(16).toString("base64") };
const agent = new Agent({ connect: { ca } });

// The first stream compiles the HTTP parser, which a running bot has long done.
await collect(2 ** 20);
const before = process.memoryUsage.rss();
await collect(2 ** 30);
process.send?.(peakBytesOf(process.pid) - before, () => process.exit());

async function collect(bytes: number): Promise<void> {
  const call = { origin, path: `/${bytes}`, method: "GET", upgrade: "websocket", headers } as const;
  const answer = await sendUpgrade(agent, call, new AbortController().signal);
  if (answer.kind !== "upgraded") throw new Error(`the server answered ${answer.status}`);
  const collector = createOutputCollector({});
  const options = { clock: systemClock, openTransport: openWebSocket, onOutput: collector.write };
  const end = await readExecStream(answer.socket, options).ended;
  const { stdout } = collector.finish();
  if (end.kind !== "exited" || stdout.bytes !== bytes) throw new Error(`${end.kind} after ${stdout.bytes} bytes`);
  if (!cleanStream(stdout, []).text.endsWith("of 1000000\n")) throw new Error("the end was not kept");
}
