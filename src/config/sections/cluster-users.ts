// Defines `access.clusterUsers`: people's user names in the clusters, for grants without a sign-in.

import type { Config } from "../../core/config/config.ts";
import * as s from "../../core/config/settings.ts";
import { mapAt } from "../../core/json/json.ts";
import { memberSchema } from "../kinds.ts";

/** Every installation's names: `countersign`, `countersign.team-b:acts`, `countersign-watches.team-b`. */
const botNames = /^countersign(-watches|-alerts)?(\.[-a-z0-9]+)?(:|$)/i;

/** Returns why no person can have this name, or null. Case is ignored, because approvers would overlook it. */
export function checkClusterUser(user: string): string | null {
  if (!/^[!-~]+( [!-~]+)*$/.test(user))
    return "Write the user name as kubectl auth whoami prints it: printable ASCII, without outer or double spaces.";
  if (/^system:/i.test(user)) return `“${user}” is reserved for Kubernetes. Write the person's own user name.`;
  return botNames.test(user) ? `“${user}” is reserved for the bot. Write the person's own user name.` : null;
}

function checkMemberId(id: string): string | null {
  if (new RegExp(memberSchema.pattern).test(id)) return null;
  return `“${id}” is not a Slack member id, such as U024BE7LH. Use “Copy member ID” in the person's profile.`;
}

/** If one of two spellings is a slip, its owner could approve access for their real user. */
function checkSpelling(user: string, all: readonly string[]): string | null {
  const first = all.find((other) => other.toLowerCase() === user.toLowerCase());
  return first === user ? null : `“${user}” and “${first}” differ only in case. Write one user the same way each time.`;
}

export const clusterUsers = s.map(
  "Each person's user name in the clusters, by Slack member id. With it they get grants by binding without a sign-in. Nobody who maps to a grant's user can approve it.",
  s.text("The user name, as `kubectl auth whoami` prints it.", { maxLength: 253, examples: ["ana@example.com"] }),
  {
    default: {},
    check: (written) =>
      Object.entries(mapAt(written)).flatMap(([id, user], _, all) => {
        const message =
          checkMemberId(id) ??
          checkClusterUser(String(user)) ??
          checkSpelling(
            String(user),
            all.map(([, name]) => String(name)),
          );
        return message === null ? [] : [{ path: [id], message }];
      }),
  },
);

/** A grant to a user that the bot acts as would reach people and commands that no approver saw. */
export function clusterUserProblems({ access, accounts, clusters }: Config): readonly s.Problem[] {
  const taken = [
    ...accounts.map(({ name, user }) => ({ user, owner: `the account “${name}”` })),
    ...clusters.map(({ name, impersonation }) => ({
      user: impersonation?.unlinked?.user,
      owner: `everybody who is not signed in on ${name}`,
    })),
  ];
  return Object.entries(access.clusterUsers ?? {}).flatMap(([id, user]) => {
    const owner = taken.find((other) => other.user?.toLowerCase() === user.toLowerCase())?.owner;
    const message = `“${user}” is the user of ${owner}. Write the person's own user name.`;
    return owner === undefined ? [] : [{ path: ["access", "clusterUsers", id], message }];
  });
}
