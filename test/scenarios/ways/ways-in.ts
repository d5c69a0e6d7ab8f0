// Starts a bot that has every way in, and gives each difference's object to the cluster, to Helm and to Git.

import { parse, stringify } from "yaml";
import { applicationOf } from "../../../demo/git/seed.ts";
import { type JsonObject, numberAt, textAt } from "../../../src/core/json/json.ts";
import { startAgentTestEnv } from "../../support/agents.ts";
import { requestIn, sendCommand } from "../../support/chat.ts";
import { waitFor } from "../../support/commit-runs.ts";
import { startGitTestEnv } from "../../support/git.ts";
import { installRelease, useFakeHelm } from "../../support/helm-release.ts";
import { callTool, textOf } from "../../support/mcp.ts";
import { accountUser, noRateLimit } from "../../support/runbooks.ts";
import { sendManifest } from "../../support/send-manifest.ts";
import type { Teardown, TestEnv } from "../../support/test-env.ts";
import { type Difference, differences, namespace } from "./differences.ts";
import { makeAdmin, makeBotAdmin } from "./stage.ts";

type Owner = "cluster" | "helm" | "git";

const nameOf = ({ name }: Difference, owner: Owner): string => `${name}-of-${owner}`;

function targetOf(difference: Difference, owner: Owner): string {
  const kind = textAt(difference.object("", null), "kind").toLowerCase();
  return `${namespace}/${kind}/${nameOf(difference, owner)}`;
}

const asPatch = (difference: Difference, owner: Owner): string =>
  `patch ${targetOf(difference, owner)} -p '${JSON.stringify(difference.patch)}'`;

function asOwnVerb(difference: Difference, owner: Owner): string {
  if (difference.isOnlyDirect && owner !== "cluster") return asPatch(difference, owner);
  return difference.command.replace("NAME", targetOf(difference, owner));
}

export interface WayIn {
  readonly name: string;
  readonly command: string;
  readonly manifest?: JsonObject;
  readonly isByAgent?: true;
  /** It stands for the verb of its own, so that verb's exceptions hold. An edit through Helm is an upgrade. */
  readonly isOwnVerb?: true;
  /** Shows that the request went this way. */
  readonly title?: RegExp;
}

export function waysIn(difference: Difference): readonly WayIn[] {
  const own = asOwnVerb(difference, "cluster");
  const manifest = difference.object(nameOf(difference, "cluster"), difference.to);
  const upgrade = `helm upgrade ${nameOf(difference, "helm")} -n ${namespace} --set ${difference.name}=${difference.to}`;
  return [
    { name: "its own verb", command: own, isOwnVerb: true },
    { name: "patch", command: asPatch(difference, "cluster") },
    { name: "apply", command: "apply --force-conflicts --no-restart", manifest },
    { name: "helm upgrade", command: upgrade },
    { name: "Helm", command: `${asOwnVerb(difference, "helm")} --via helm`, title: /by helm upgrade/ },
    { name: "Git", command: asOwnVerb(difference, "git"), isOwnVerb: true, title: /by pull request/ },
    { name: "a runbook", command: `run runbook ${difference.name}`, isOwnVerb: true },
    { name: "an agent", command: own, isOwnVerb: true, isByAgent: true },
  ];
}

function configWith(rules: readonly object[]): (text: string) => string {
  const runbooks = differences.map((difference) => ({
    name: difference.name,
    title: difference.name,
    version: 1,
    account: "runbooks",
    namespace,
    steps: [{ name: "change", command: asOwnVerb(difference, "cluster") }],
  }));
  const accounts = [{ name: "runbooks", title: "Runbooks", user: accountUser }];
  const sections = { policy: { rules }, runbooks, accounts, limits: { commandsPerMinute: 1000 } };
  return (text) => stringify({ ...parse(text), ...sections }, { aliasDuplicateObjects: false });
}

async function seed(env: TestEnv): Promise<void> {
  const { objects } = env.cluster;
  makeBotAdmin(env);
  for (const user of [accountUser, "acme:dev@acme-robotics.example", "acme:chloe@acme-robotics.example"])
    makeAdmin(env, user);

  for (const difference of differences) {
    const { object, from, beside } = difference;
    const release = nameOf(difference, "helm");
    const template = object(release, `{{ toJson .Values.${difference.name} }}`);
    objects.put(object(nameOf(difference, "cluster"), from));
    installRelease(env, { name: release, namespace, objects: [template], defaults: { [difference.name]: from } });
    for (const owner of ["cluster", "helm", "git"] as const)
      for (const other of beside?.(nameOf(difference, owner)) ?? []) objects.put(other);
  }

  const isReady = (one: JsonObject): boolean =>
    numberAt(one, 0, "status", "readyReplicas") === numberAt(one, 1, "spec", "replicas");
  await waitFor("the pods", () =>
    ["Deployment", "StatefulSet"].every((kind) => objects.list(kind, namespace).every(isReady)),
  );
}

export async function startWaysIn(t: Teardown, rules: readonly object[]) {
  useFakeHelm(t);
  const files = Object.fromEntries(
    differences.map((one) => [`apps/all/${one.name}.yaml`, stringify(one.object(nameOf(one, "git"), one.from))]),
  );
  const env = await startAgentTestEnv(t, {
    start: (teardown, options) =>
      startGitTestEnv(teardown, { ...options, files, apps: [applicationOf("all", "automated")] }),
    config: configWith(rules),
    bot: { pace: noRateLimit },
    seed,
  });

  async function send(user: string, { command, manifest, isByAgent }: WayIn): Promise<string> {
    if (manifest !== undefined) return sendManifest(env, user, { command, manifest });
    if (!isByAgent) return sendCommand(env, user, command);

    const agent = { url: env.mcpUrl, token: env.tokenFor(user) };
    return textOf(await callTool(agent, "propose_change", { command, reason: "it is due" }));
  }

  /** Cancels the request again, since an open one would stand for the next way to the same change. */
  async function request(user: string, way: WayIn): Promise<string> {
    const id = requestIn(await send(user, way));
    await sendCommand(env, user, `cancel ${id}`);
    return id;
  }

  return { env, send, request };
}
