// Runbook test helpers: configuration, the runbook account's rights, and waiting for a run's message.

import { stringify } from "yaml";
import { numberAt } from "../../src/core/json/json.ts";
import { waitUntilAllSent } from "../faults/history/idle.ts";
import { approve, idOf, messageText, oneApproval, requestChange } from "./chat.ts";
import { isDefaultSuite, type JumpClock } from "./jump-clock.ts";
import { ana, type BotEnv, ben, type TestEnv } from "./test-env.ts";

export const accountUser = "countersign-runbooks";

/** Each runbook by its name, in the namespace shop; `rules` come before the demo's. */
export function withRunbooks(all: Readonly<Record<string, object>>, rules: readonly object[] = []) {
  const usual = { version: 1, account: "runbooks", namespace: "shop" };
  const sections = {
    accounts: [{ name: "runbooks", title: "Runbooks", user: accountUser }],
    schedules: { account: "runbooks" },
    runbooks: Object.entries(all).map(([name, runbook]) => ({ name, title: name, ...usual, ...runbook })),
    limits: { commandsPerMinute: 1000, votesPerMinute: 1000 },
  };
  const more = rules.map((rule) => `    - ${JSON.stringify(rule)}\n`).join("");
  return (text: string): string =>
    oneApproval(text).replace("  rules:\n", `  rules:\n${more}`) +
    stringify(sections, { aliasDuplicateObjects: false });
}

/** The bot may act as the account, which may read everything, and change no StatefulSet. */
export function grantAccountRights({ cluster }: Pick<TestEnv, "cluster">): void {
  const apiGroup = "rbac.authorization.k8s.io";
  const rights = {
    countersign: [
      { apiGroups: [""], resources: ["users"], resourceNames: [accountUser], verbs: ["impersonate"] },
      {
        apiGroups: ["authentication.k8s.io"],
        resources: ["userextras/countersign.dev/request"],
        verbs: ["impersonate"],
      },
    ],
    [accountUser]: [
      { apiGroups: ["*"], resources: ["*"], verbs: ["get", "list", "watch"] },
      {
        apiGroups: ["", "batch"],
        resources: ["namespaces", "configmaps", "jobs", "nodes", "pods/eviction"],
        verbs: ["*"],
      },
      { apiGroups: ["apps"], resources: ["deployments", "deployments/scale"], verbs: ["*"] },
    ],
  };
  for (const [user, rules] of Object.entries(rights)) {
    const named = () => ({ apiVersion: `${apiGroup}/v1`, metadata: { name: `runbooks-${user}` } });
    cluster.objects.put({ ...named(), kind: "ClusterRole", rules });
    const roleRef = { apiGroup, kind: "ClusterRole", name: `runbooks-${user}` };
    cluster.objects.put({
      ...named(),
      kind: "ClusterRoleBinding",
      roleRef,
      subjects: [{ apiGroup, kind: "User", name: user }],
    });
  }
}

/** Asked for by Ana and approved by Ben; its id. */
export async function startApprovedRun(testEnv: BotEnv, text: string): Promise<string> {
  const card = await requestChange(testEnv, ana, text);
  await approve(testEnv, ben, card);
  return idOf(card);
}

export const messageOfRun = ({ slack }: BotEnv, id: string) =>
  slack.messages("#general").find(({ text }) => text.endsWith(`(run ${id})`));

/** The words of the run's message, once they say so. */
export async function waitForRunText(testEnv: BotEnv, id: string, says: RegExp): Promise<string> {
  const words = () => messageText(messageOfRun(testEnv, id) ?? { text: "", blocks: [] });
  const hasEnded = () => /(is done|failed|was stopped) \(run /.test(words());
  await testEnv.slack
    .waitUntil(() => (says.test(words()) || hasEnded() ? true : undefined), id, 60_000)
    .catch(() => null);
  if (!says.test(words())) throw new Error(`run ${id} does not say ${says}: ${words()}\n${testEnv.faults.join("\n")}`);
  return words();
}

/** Slack's pace of a message a second would be most of a run's time. */
export const noRateLimit = { take: () => 0, giveBack: () => undefined, hold: () => undefined };

/** Once nothing is on its way to Slack: a call that the clock jumps over times out, and is repeated much later. */
export async function jumpWhenIdle(testEnv: BotEnv, clock: JumpClock, ms: () => number): Promise<void> {
  await (isDefaultSuite ? testEnv.idle() : waitUntilAllSent(testEnv));
  clock.jump(ms());
}

export const replicasOf = ({ cluster }: TestEnv, name: string): number =>
  numberAt(cluster.objects.get({ kind: "Deployment", namespace: "shop", name }) as never, -1, "spec", "replicas");

export const jobOf = (image = "registry.acme.example/data/etl:v7.3.0") => ({
  spec: { template: { spec: { restartPolicy: "Never", containers: [{ name: "work", image }] } } },
});
