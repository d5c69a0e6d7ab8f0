// Finds out before a pull request whether the bot's token may read its checks.

import type { Obstacle } from "../../core/ports/git.ts";
import type { Host } from "../system/git/host.ts";
import { blocked } from "../system/git/obstacles.ts";

const rights = [
  {
    path: "check-runs",
    name: "Checks",
    hint: "If GitHub does not offer it for a fine-grained token, the admin of the bot configures `app`, or a classic token.",
  },
  { path: "status", name: "Commit statuses", hint: "The admin of the bot gives the token that permission." },
];

export async function listMissingRights(host: Host, branch: string): Promise<readonly Obstacle[]> {
  const head = await host.branchHead(branch);
  if (head === null) return [];
  const found = rights.map(async ({ path, name, hint }) => {
    const answer = await host.calls.send({ method: "GET", path: `/commits/${head}/${path}`, query: { per_page: "1" } });
    // A rate limit is a 403 too.
    const isDenied = answer.kind === "refused" && answer.status === 403 && answer.refusal.code !== "target-unreachable";
    return isDenied ? [blocked(`the bot's token lacks the permission “${name}: read”, which a merge needs`, hint)] : [];
  });
  return (await Promise.all(found)).flat();
}
