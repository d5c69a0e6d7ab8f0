// The contract tests of an external system's health check and verbs against a misbehaving server.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { loadFake } from "../../demo/fakes/index.ts";
import type { FakeSystem } from "../../demo/fakes/system/fake.ts";
import { emptyScope } from "../../src/core/config/cluster-scope.ts";
import { noSystems } from "../../src/core/ports/systems.ts";
import { isRefusal, type Refusal } from "../../src/core/refusal.ts";
import type { AnyAction } from "../../src/core/verbs/action.ts";
import type { CommandContext } from "../../src/core/verbs/context.ts";
import { readArgs } from "../../src/core/verbs/read-args.ts";
import type { AnySystem } from "../../src/integrations/system/define.ts";
import { type OpenedInstance, openInstance } from "../../src/integrations/system/open.ts";
import { parse } from "../../src/language/parse/parse.ts";
import { someOf } from "../support/property-runs.ts";
import { goodToken, serveFake } from "../support/serve-fake.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import type { ApiFault, TlsApi } from "../support/tls-api.ts";
import { manifests, withDocument } from "./system-documents.ts";

interface Opened {
  readonly api: TlsApi;
  readonly instance: OpenedInstance;
}

/** A test can give a system another fake than its usual one. */
type WithFake = AnySystem & { readonly fakeSystem?: () => Promise<FakeSystem<unknown>> };

const fakeFor = (system: WithFake) => system.fakeSystem?.() ?? loadFake(system);

export async function openedOn(
  t: TestContext,
  system: WithFake,
  token = goodToken,
  clusterScope = emptyScope,
): Promise<Opened> {
  const fakeSystem = await fakeFor(system);
  const api = await serveFake(t, fakeSystem, asksToken(system) ? "token" : "nothing");
  const configured = {
    name: "one",
    title: system.title,
    called: system.title,
    url: `${api.url}/`,
    tokenEnv: "TOKEN",
    caFile: writeTemporaryFile(t, "ca.pem", api.ca),
    privateAddresses: true,
    clusters: [],
    settings: fakeSystem.settings,
  };
  return { api, instance: openInstance(system, { ...configured, clusterScope }, () => token) };
}

/** A server that replaces a word in what it is asked, or in what it answers. */
export function replacing(
  system: AnySystem,
  where: "call" | "answer",
  [from, to]: readonly [string, string],
): WithFake {
  const replaced = <T>(value: T): T => JSON.parse(JSON.stringify(value).replaceAll(from, to)) as T;
  const fakeSystem: WithFake["fakeSystem"] = async () => {
    const { answer, settings } = await fakeFor(system);
    if (where === "answer") return { settings, answer: (call) => replaced(answer(call)) };
    return {
      settings,
      answer: (call) =>
        answer({ ...call, query: new URLSearchParams(replaced([...call.query])), body: replaced(call.body ?? null) }),
    };
  };
  return { ...system, fakeSystem };
}

const asksToken = ({ hasSecretAddress }: AnySystem): boolean => hasSecretAddress !== true;

const echoedCredential = "its credential sent back";

export const apiFailures: readonly (readonly [string, ApiFault, RegExp])[] = [
  ["400 with its own words", { status: 400, body: { error: "the moon is full" } }, /the moon is full/],
  ["403", { status: 403, body: { error: "no" } }, /has no right to do this/],
  ["429", { status: 429, headers: { "retry-after": "30" } }, /too often, try again in 30 s/],
  ["503", { status: 503, body: { error: "starting" } }, /it answered 503/],
  ["an answer cut off in the middle", "cut-within", /unreachable|did not answer/],
  ["half an answer", { status: 200, text: '{"status":"succ' }, /not understood|no calendar/],
  ["a page in place of JSON", { status: 502, body: "<html>Bad gateway</html>" }, /it answered 502/],
  [
    echoedCredential,
    { status: 400, body: { error: `no right for ${goodToken}, Bearer ${goodToken}` } },
    /no right for/,
  ],
];

/** Runs the verb's first example against the only server. */
async function observed(action: AnyAction, instance: OpenedInstance): Promise<unknown> {
  const systems = { ...noSystems, instances: () => [instance] };
  const parsed = parse(action.examples[0] ?? "", new Map([[action.name, action]]));
  assert.ok(!isRefusal(parsed));
  const place = { cluster: "production", namespace: "shop", uid: "1" };
  const targets = Object.entries(action.params)
    .filter(([, { target }]) => target !== undefined)
    .map(([key]) => [
      key,
      { kind: "object", object: { ...place, kind: { kind: "Deployment" }, name: parsed.typed[key] } },
    ]);
  const args = readArgs(action.params, withDocument(action, parsed.typed), Object.fromEntries(targets));
  return action.observe?.({ systems, manifests, prices: () => null }, args, {
    requestedAt: Date.UTC(2026, 0, 5),
    person: { account: { userId: "U1" } },
  } as CommandContext);
}

export function systemContract(system: AnySystem): void {
  // The bot knows nothing of an endpoint: it asks nothing to plan a call, and takes any text as an answer.
  const isOpaque = system.name === "endpoints";
  const asks: readonly (readonly [string, (instance: OpenedInstance) => Promise<unknown>])[] = [
    ["its check", (instance) => instance.examine()],
    ...(isOpaque ? [] : system.verbs).map(
      (verb) => [verb.name, (instance: OpenedInstance) => observed(verb, instance)] as const,
    ),
  ];
  // A system's verbs share its client, so only some meet every failure. Each is held to keeping the credential secret.
  const withEveryFailure = someOf(asks).map(([what]) => what);

  for (const [what, ask] of asks) {
    test(`${system.title}, ${what}: it answers`, async (t) => {
      const { instance, api } = await openedOn(t, system);
      assert.ok(!isRefusal(await ask(instance)), "it refuses");
      assert.ok(api.calls.length > 0);
    });

    if (asksToken(system))
      test(`${system.title}, ${what}: a wrong token is refused as that`, async (t) => {
        const { instance } = await openedOn(t, system, "another");
        assert.match(refused(await ask(instance)), /does not accept the bot's credential/);
      });

    for (const [name, trouble, says] of apiFailures) {
      if (isOpaque && name === "half an answer") continue;
      if (name !== echoedCredential && !withEveryFailure.includes(what)) continue;
      test(`${system.title}, ${what}: ${name} is a refusal that names the server and no secret`, async (t) => {
        const { api, instance } = await openedOn(t, system);
        api.failNext("GET", trouble);
        // Where the engine's lists fail, it asks for the one query.
        if (what === "kill query") api.failNext("GET", trouble);
        const said = refused(await ask(instance));
        assert.match(said, says);
        assert.ok(said.toLowerCase().includes(system.title.toLowerCase()), said);
        assert.ok(!said.includes(goodToken), said);
      });
    }
  }
}

export function refused(given: unknown): string {
  assert.ok(isRefusal(given), "it does not refuse");
  const { message, hint }: Refusal = given;
  return `${message} ${hint}`;
}
