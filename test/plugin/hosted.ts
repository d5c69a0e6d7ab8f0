// Hosts variants of the flags plugin on a server of their own, without a bot.
import assert from "node:assert/strict";
import { after, beforeEach } from "node:test";
import type { Effect } from "../../src/core/ports/effects.ts";
import { noSystems } from "../../src/core/ports/systems.ts";
import { type Draft, effectChanges } from "../../src/core/records/plan.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import type { CommandContext, TypedArgs } from "../../src/core/verbs/context.ts";
import { readArgs } from "../../src/core/verbs/read-args.ts";
import { JsonApi } from "../../src/integrations/https/json.ts";
import { pluginSystem } from "../../src/integrations/system/plugin/load.ts";
import { startTlsApi } from "../support/tls-api.ts";
import flags, { enable, list } from "./fixtures/flags.ts";

const context = { requestedAt: 0, person: { name: "Ana", account: { userId: "U1" } } } as unknown as CommandContext;

/** As if it were the server's credential. */
export const token = "quince/tree";
const secrets = [token];

export async function serveFlags() {
  const flag = { name: "cart", enabled: false, reads: 0, writes: 0 };
  const server = await startTlsApi(({ method, path }) => {
    if (path === "/locked") return { status: 409, body: { error: "it is locked" } };
    if (method !== "GET") Object.assign(flag, { enabled: true, writes: flag.writes + 1 });
    flag.reads += 1;
    return { status: 200, body: path === "/flags" ? [flag] : flag };
  });
  after(() => server.stop());
  beforeEach(() => void Object.assign(flag, { enabled: false, writes: 0 }));
  const api = new JsonApi({
    system: "Flags",
    base: server.url,
    ca: server.ca,
    headers: {},
    privateAddresses: true,
    secrets,
  });
  return {
    flag,
    server,
    hosted: (change: object = {}, read: object = {}, top: object = {}) => host(api, change, read, top),
  };
}

function host(api: JsonApi, change: object, read: object, top: object) {
  const system = pluginSystem({
    ...flags,
    ...top,
    verbs: { enable: { ...enable, ...change }, list: { ...list, ...read } },
  });
  const port = system.open(api, {});
  const instance = { name: system.name, key: system.name, title: "Flags", clusters: [], port };
  const run = async (index: number, typed: TypedArgs): Promise<unknown> => {
    const verb = system.verbs[index] ?? assert.fail();
    const settled = verb.settle?.(typed, undefined as never) ?? typed;
    const args = isRefusal(settled) ? settled : readArgs(verb.params, settled, {});
    if (isRefusal(args)) return args;
    const facts = await verb.observe?.({ systems: { ...noSystems, instances: () => [instance] } }, args, context);
    return isRefusal(facts) ? facts : (verb.decide ?? verb.answer)?.(facts, args, context);
  };
  const plan = (typed: TypedArgs = { flag: "cart" }) => run(0, typed) as Promise<Draft>;
  const effect = async (): Promise<Effect> => {
    const [planned = assert.fail()] = effectChanges((await plan()).changes);
    return system.effects?.(port).open(planned, "r-abc1234-0") ?? assert.fail();
  };
  return { system, plan, effect, read: () => run(1, {}) };
}
