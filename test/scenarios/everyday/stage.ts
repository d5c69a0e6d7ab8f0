// Starts a bot on the real API server for the tests of everyday changes. It has only the rights that `countersign rbac` prints,
// and acts as Ana, who may only read. Several cases may use it at once.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pressablesOf } from "../../../demo/slack/block-ids.ts";
import type { Message } from "../../../demo/slack/records.ts";
import { installRolloutCrds } from "../../cluster/company/rollouts.ts";
import { createNamespace, output, type TestCluster } from "../../cluster/test-cluster.ts";
import { until } from "../../cluster/until.ts";
import { kubeconfigText } from "../../cluster/users.ts";
import { approve, oneApproval, requestChange } from "../../support/chat.ts";
import { lineOf } from "../../support/incidents.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../../support/linked.ts";
import { noRateLimit } from "../../support/runbooks.ts";
import { ana, type BotEnv, ben, startBotEnv, type Teardown } from "../../support/test-env.ts";
import { cardSaying } from "../../support/undo-if-worse.ts";

interface Rights {
  /** They are created. The bot's account is in the first. */
  readonly namespaces: readonly [string, ...string[]];
  /** What Ana may read besides the role `view`. */
  readonly reads: string;
  /** For `countersign rbac --kinds`. */
  readonly kinds: string;
}

/** Argo Rollouts adds this to `view`. The tests install only its CRDs. */
const readsRollouts = JSON.stringify({
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "Role",
  metadata: { name: "rollouts" },
  rules: [{ apiGroups: ["argoproj.io"], resources: ["rollouts"], verbs: ["get", "list"] }],
});

export async function startStage(t: Teardown, cluster: TestCluster, { namespaces, reads, kinds }: Rights) {
  const [home] = namespaces;
  const admin = (words: string) => output(cluster.kubectl("admin", ...words.split(" ")));
  // Another file may have done so on the shared cluster, and the order of files must not matter.
  await installRolloutCrds(cluster);
  for (const namespace of namespaces) {
    await createNamespace(cluster, namespace);
    await admin(`-n ${namespace} create role more --verb=get,list --resource=${reads}`);
    await admin(`-n ${namespace} create rolebinding more --role=more --group=oidc:readers`);
    await admin(`-n ${namespace} create rolebinding view --clusterrole=view --group=oidc:readers`);
    await output(cluster.kubectlWithInput("admin", readsRollouts, "-n", namespace, "apply", "-f", "-"));
    await admin(`-n ${namespace} create rolebinding rollouts --role=rollouts --group=oidc:readers`);
  }
  const account = await createBotAccount(cluster, home);
  const config = (text: string) =>
    `${withMapping(oneApproval(text))}limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n`;
  const env = await startBotEnv(t, { ...account, config });
  const flags = ["--config", env.configFile, "--namespaces", namespaces.join(), "--kinds", kinds];
  await grantPrintedRights(cluster, home, flags);
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["readers"])],
    [ben, linkOf("ben@acme.example", ["readers"])],
  ]);
  await env.startBot({ pace: noRateLimit, wrapDirectory: linkedPeople(links) });
  return { env, ...chatSteps(env) };
}

/** The service account `bot` in `home`, with no rights yet. Returns what `startBotEnv` needs to run as it. */
export async function createBotAccount(cluster: TestCluster, home: string) {
  await output(cluster.kubectl("admin", "-n", home, "create", "serviceaccount", "bot"));
  const token = (await output(cluster.kubectl("admin", "-n", home, "create", "token", "bot"))).trim();

  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  return { directory, kubeconfig, context: "bot" };
}

/** Gives that account what `countersign rbac` prints with these flags. */
export async function grantPrintedRights(cluster: TestCluster, home: string, flags: readonly string[]): Promise<void> {
  const items = await printedRights([...flags, "--bot", `${home}/bot`]);
  // Other tests bind roles of the same names.
  const rights = JSON.stringify({ apiVersion: "v1", kind: "List", items }, (key, value) =>
    key === "metadata" || key === "roleRef"
      ? { ...value, name: value.name.replace(/^countersign(?=:|$)/, home) }
      : value,
  );
  await output(cluster.kubectlWithInput("admin", rights, "apply", "-f", "-"));
}

export function chatSteps(env: BotEnv) {
  const current = (card: Message): Message => env.slack.messages(card.channel).find(({ ts }) => ts === card.ts) ?? card;

  /** One person types one command at a time. */
  let chat: Promise<unknown> = Promise.resolve();

  /** Gives the card as it was before the vote. */
  function start(command: string | (() => Promise<Message>)): Promise<Message> {
    const started = chat.then(async () => {
      const card = structuredClone(await (typeof command === "string" ? requestChange(env, ana, command) : command()));
      await approve(env, ben, card);
      return card;
    });
    chat = started.catch(() => undefined);
    return started;
  }

  async function run(command: Parameters<typeof start>[0]): Promise<Message> {
    const card = await start(command);
    assert.match(await cardSaying(env, card, /Done and verified|(failed|not confirmed) \(r-/), /Done and verified/);
    return card;
  }

  const undoCommand = (card: Message): string | undefined =>
    pressablesOf(current(card).blocks)
      .find(({ label }) => label === "Plan the undo")
      ?.value.replace(" --dry-run", "");

  return {
    start,
    run,
    undoCommand,
    undo: (card: Message) => run(undoCommand(card) ?? assert.fail(`no undo: ${lineOf(current(card))}`)),
    /** For a change that lasts a minute. The bot looks once a minute, and then makes a change. */
    returned: (card: Message) =>
      until({ what: "the return", withinMs: 180_000 }, async () => {
        assert.match(lineOf(current(card)), /Returned and verified/);
        return true;
      }),
  };
}
