// Helpers for tests of the topics about changes: a channel that watches, and what it is told.
import assert from "node:assert/strict";
import type { JsonObject } from "../../demo/cluster/json.ts";
import type { Message } from "../../demo/slack/records.ts";
import { watchesUser } from "../../src/kubernetes/rbac-watches.ts";
import { messageText, oneApproval } from "./chat.ts";
import { ana, type BotEnv } from "./test-env.ts";
import { typeIn, withWatches } from "./watches.ts";

export const watchingConfig = (config: string): string =>
  `${withWatches(oneApproval(config))}limits: { commandsPerMinute: 1000 }\n`;

const apiGroup = "rbac.authorization.k8s.io";

function granted(name: string, user: string, rule: JsonObject): readonly JsonObject[] {
  const head = { apiVersion: `${apiGroup}/v1`, metadata: { name } };
  const binding = {
    roleRef: { apiGroup, kind: "ClusterRole", name },
    subjects: [{ apiGroup, kind: "User", name: user }],
  };
  return [
    { ...head, kind: "ClusterRole", rules: [rule] },
    { ...head, kind: "ClusterRoleBinding", ...binding },
  ];
}

/** The bot may act as the account, and the account may read everything, Secrets too. */
export const accountRights: readonly JsonObject[] = [
  ...granted("act-as-watches", "countersign", { apiGroups: ["*"], resources: ["*"], verbs: ["impersonate"] }),
  ...granted("watches-read", watchesUser, { apiGroups: ["*"], resources: ["*"], verbs: ["get", "list"] }),
];

export async function watchIn(env: BotEnv, channel: string, what: string): Promise<void> {
  assert.match(await typeIn(env, channel, ana, `watch ${what}`), /now watches/);
}

/** The channel's messages as they stand now. */
export const toldIn = ({ slack }: BotEnv, channel: string, wanted: RegExp): readonly Message[] =>
  slack.messages(channel).filter((one) => wanted.test(messageText(one)));

export async function waitUntilTold(env: BotEnv, channel: string, wanted: RegExp): Promise<Message> {
  try {
    return await env.slack.waitUntil(() => toldIn(env, channel, wanted).at(-1), String(wanted), 60_000);
  } catch (error) {
    const all = env.slack.messages(channel).map(messageText);
    throw new Error([error, ...all, ...env.faults].join("\n\n"));
  }
}
