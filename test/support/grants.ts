// Starts a test environment with grantable roles, and checks temporary access in its cluster.
import type { TestContext } from "node:test";
import type { SampleCluster } from "../../demo/cluster/cluster.ts";
import type { JsonObject } from "../../demo/cluster/json.ts";
import type { Message } from "../../demo/slack/records.ts";
import type { Bot, BotOptions } from "../../src/app/bot.ts";
import type { RequestId } from "../../src/core/ids.ts";
import { approve, idOf, messageText, requestChange, waitForCardText } from "./chat.ts";
import { JumpClock } from "./jump-clock.ts";
import { rateLimitRefillMs } from "./scenario-steps.ts";
import { ana, ben, chloe, dev, finn, startTestEnv, type TestEnv } from "./test-env.ts";

/** As the cluster calls them; whoever is not here has not signed in. */
export const clusterNames: Readonly<Record<string, string>> = {
  [ana]: "ana@acme.example",
  [ben]: "ben@acme.example",
  [chloe]: "chloe@acme.example",
  [dev]: "dev@acme.example",
  [finn]: "finn@acme.example",
};

export const clusterName = (userId: string): string => clusterNames[userId] ?? "";

export const clusterNamesOf: NonNullable<BotOptions["clusterNamesOf"]> = ({ account }) =>
  clusterName(account.userId) === "" ? null : { user: clusterName(account.userId), groups: ["acme:engineers"] };

const readLogs: readonly JsonObject[] = [
  { apiGroups: [""], resources: ["pods", "pods/log"], verbs: ["get", "list", "watch"] },
];

const catalogue = `access:
  admins: security
  namespace: monitoring
  roles:
    - name: read-logs
      title: Read pods and their logs
      rules:
        - apiGroups: [""]
          resources: [pods, pods/log]
          verbs: [get, list, watch]
      credential: [binding, token]
      maxFor: 4h
    - name: editor
      title: Change what runs in a namespace
      clusterRole: edit
      maxFor: 1h
    - name: shell
      title: Run commands in pods
      clusterRole: shell
    - name: see-nodes
      title: See every node
      rules:
        - apiGroups: [""]
          resources: [nodes]
          verbs: [get, list]
      scope: cluster
      credential: [token, binding]
`;

const clusterRole = (name: string, rules: readonly JsonObject[]): JsonObject => ({
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "ClusterRole",
  metadata: { name },
  rules: [...rules],
});

type Mint = (grant: string, userId: string) => ReturnType<Bot["handOverKubeconfig"]>;

export interface GrantsEnv {
  /** As the page does after the holder's sign-in. */
  readonly mint: Mint;
  readonly testEnv: TestEnv;
  readonly clock: JumpClock;
  /** Where the bot listens for browsers. */
  readonly port: number;
}

export const withCatalogue = (text: string): string =>
  text.replace("audit:\n  checkpoints", `${catalogue}audit:\n  checkpoints`);

/** The cluster's side of it. */
export function seedCatalogue({ objects }: SampleCluster): void {
  objects.put(clusterRole("countersign:grant:read-logs", readLogs));
  objects.put(
    clusterRole("countersign:grant:see-nodes", [{ apiGroups: [""], resources: ["nodes"], verbs: ["get", "list"] }]),
  );
  objects.put(clusterRole("shell", [{ apiGroups: [""], resources: ["pods/exec"], verbs: ["create"] }]));
}

type Start = NonNullable<Parameters<TestEnv["startBot"]>[0]>;

/** The town alone, without a bot. */
export async function startGrantsTestEnv(t: TestContext, config = (text: string): string => text): Promise<TestEnv> {
  const testEnv = await startTestEnv(t, { config: (text) => config(withCatalogue(text)) });
  seedCatalogue(testEnv.cluster);
  return testEnv;
}

export async function startGrantsEnv(
  t: TestContext,
  config = (text: string): string => text,
  more: (testEnv: TestEnv) => Start = () => ({}),
): Promise<GrantsEnv> {
  const testEnv = await startGrantsTestEnv(t, config);
  const clock = new JumpClock();
  const bot = await testEnv.startBot({ clock, clusterNamesOf, ...more(testEnv) });
  const mint: Mint = (grant, userId) => bot.handOverKubeconfig(grant as RequestId, userId);
  return { testEnv, clock, mint, port: bot.port ?? 0 };
}

/** May this user get pods in the namespace shop? Asked of the cluster itself, past the bot. */
export async function mayReadPods(
  cluster: SampleCluster,
  user: string,
  groups: readonly string[] = [],
): Promise<boolean> {
  const attributes = { verb: "get", group: "", resource: "pods", namespace: "shop" };
  const answer = await fetch(`${cluster.url}/apis/authorization.k8s.io/v1/subjectaccessreviews`, {
    method: "POST",
    headers: { authorization: "Bearer token-of-admin", "content-type": "application/json" },
    body: JSON.stringify({
      apiVersion: "authorization.k8s.io/v1",
      kind: "SubjectAccessReview",
      spec: { user, groups, resourceAttributes: attributes },
    }),
  });
  return ((await answer.json()) as { status: { allowed: boolean } }).status.allowed;
}

/** Waits for what the bot says to this person directly; Slack's pace does not hold it up. */
export async function waitForDirectMessage(
  { testEnv, clock }: GrantsEnv,
  user: string,
  words: RegExp,
): Promise<Message> {
  clock.jump(rateLimitRefillMs);
  const isTheirs = (message: Message) => {
    const channel = testEnv.slack.channel(message.channel);
    return channel?.kind === "im" && channel.members.includes(user);
  };
  return testEnv.slack.waitForMessage((message) => isTheirs(message) && words.test(messageText(message)), 60_000);
}

export const bindingOf = (cluster: SampleCluster, id: string) =>
  cluster.objects.get({ kind: "RoleBinding", namespace: "shop", name: `countersign-grant-${id}` });

/** Asked, countersigned by two others, and read back. */
export async function grantAndApprove(
  here: GrantsEnv,
  text: string,
  voters: readonly string[] = [ben, chloe],
): Promise<string> {
  const card = await requestChange(here.testEnv, ana, text);
  for (const voter of voters) {
    await approve(here.testEnv, voter, card);
    await here.testEnv.idle();
    here.clock.jump(rateLimitRefillMs);
  }
  await waitForCardText(here.testEnv, card, /is done and verified/);
  return idOf(card);
}
