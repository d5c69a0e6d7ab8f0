// Starts the demo's fake external systems and provides their configuration sections and rules.

import { createServer, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { OpenBroker } from "../src/core/ports/broker.ts";
import { githubActions } from "../src/integrations/github-actions/index.ts";
import { githubIssues } from "../src/integrations/github-issues/index.ts";
import { systems } from "../src/integrations/index.ts";
import { openNats } from "../src/integrations/nats/broker.ts";
import { queryEngine } from "../src/integrations/query-engine/index.ts";
import { isOverHttps, isOverNats, type ListedSystem } from "../src/integrations/system/over-nats.ts";
import { callerRule, demoCaller } from "./caller.ts";
import { loadFake, startFakeNats } from "./fakes/index.ts";
import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "./fakes/system/fake.ts";

export interface DemoSystems {
  /** The ports and the caller's token, by the variables that the configuration names. */
  readonly named: (variable: string) => string | undefined;
  /** In memory: the demo needs no NATS server. */
  readonly openBroker: OpenBroker;
  stop(): Promise<void>;
}

/** One log system and one trace system are enough: with several, people would have to say which one they mean. */
const isFirst = (one: ListedSystem, port: "logs" | "traces"): boolean =>
  one[port] === undefined || one === systems.find((other) => other[port] !== undefined);
const shown = systems.filter(
  (one) => one.configured === undefined && !("repositories" in one) && isFirst(one, "logs") && isFirst(one, "traces"),
);
const variableOf = ({ name }: ListedSystem): string => `${name.toUpperCase().replaceAll("-", "_")}_PORT`;

const natsUrl = ({ name }: ListedSystem): string => `nats://${name}.invalid`;

const changed = shown.filter(({ effects }) => effects !== undefined);
const list = (some: readonly ListedSystem[]): string => `[${some.map(({ name }) => name).join(", ")}]`;

/** Rules that let people read there, and change what can be changed: without them they are closed. */
export const systemsRule = (who: string): string => `    - name: outside-systems # open only by a rule that names them
      when: { actions: read, system: ${list(shown)}, ${who} }
      allow: true
    - name: changes-in-outside-systems # two-people holds there too
      when: { actions: change, system: ${list(changed)}, ${who} }
      approvals: { count: 1, from: [payments-leads, platform] }
    - name: dataos # a rule must name its verbs too
      when: { actions: read, system: dataos, verbs: "dataos *", ${who} }
      allow: true
    - name: changes-in-dataos
      when: { actions: change, system: dataos, verbs: ["dataos *", schedule], ${who} }
      approvals: { count: 1, from: [payments-leads, platform] }
${callerRule(who)}`;

export const systemSections = (cluster: string): string =>
  shown
    .map(
      (system) => `${system.name}: # answered by the demo itself, which sets the port
  - url: ${isOverNats(system) ? natsUrl(system) : `http://127.0.0.1:\${${variableOf(system)}}`}
    allowPrivateNetwork: true
    clusters: ${cluster}${system === queryEngine ? "\n    workers: data/statefulset/query-cluster" : ""}
${system === githubActions ? "    repositories: [acme/shop]\n" : ""}`,
    )
    .join("");

/** Part of the section `incidents`. */
export const trackerSetting = `  tracker: # answered by the demo itself, which sets the port
    kind: github
    url: http://127.0.0.1:\${${variableOf(githubIssues)}}
    project: acme/shop
    allowPrivateNetwork: true
`;

/** `trouble`: what the sample cluster has been through, asked at each call. */
export async function startDemoSystems(
  trouble: () => FakeSystemCall["trouble"],
  now = () => Date.now(),
): Promise<DemoSystems> {
  const started = await Promise.all(
    [...shown.filter(isOverHttps), githubIssues].map(async (system) => ({
      variable: variableOf(system),
      server: await serve(await loadFake(system), trouble, now),
    })),
  );
  const ports = new Map(
    started.map(({ variable, server }) => [variable, String((server.address() as AddressInfo).port)]),
  );
  const brokers = new Map(
    await Promise.all(shown.filter(isOverNats).map(async (one) => [natsUrl(one), await startFakeNats(one)] as const)),
  );
  return {
    named: (variable) => (variable === demoCaller.tokenEnv ? demoCaller.token : ports.get(variable)),
    openBroker: (address) => brokers.get(address.url)?.broker ?? openNats(address),
    async stop() {
      for (const one of brokers.values()) await one.stop();
      for (const { server } of started) await closeServer(server);
    },
  };
}

export function closeServer(server: Server): Promise<void> {
  server.closeAllConnections();
  return new Promise((resolve) => server.close(() => resolve()));
}

export async function serve(
  { answer }: Pick<FakeSystem<unknown>, "answer">,
  trouble: () => FakeSystemCall["trouble"],
  now: () => number,
): Promise<Server> {
  const server = createServer((request, response) => {
    const since = trouble();
    const told: FakeSystem["answer"] = (call) =>
      answer({ ...call, nowMs: now(), ...(since !== undefined && { trouble: since }) });
    void answered(request, told).then(({ status, headers, body, bytes, text = JSON.stringify(body ?? null) }) => {
      response.writeHead(status, { "content-type": "application/json", ...headers });
      response.end(bytes ?? text);
    });
  });
  // On a busy machine, the end of an idle connection would reset a request that has just reused it.
  server.keepAliveTimeout = 0;
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return server;
}

async function answered(request: IncomingMessage, answer: FakeSystem["answer"]): Promise<FakeSystemAnswer> {
  const { method = "GET", headers } = request;
  const url = new URL(request.url ?? "/", "http://here");
  const chunks: Uint8Array[] = [];
  for await (const chunk of request) chunks.push(chunk as Uint8Array);
  const text = Buffer.concat(chunks).toString("utf8");
  const body: unknown = text === "" ? undefined : JSON.parse(text);
  return answer({ method, path: decodeURIComponent(url.pathname), query: url.searchParams, headers, body });
}
