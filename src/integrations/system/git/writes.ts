// Checks what must hold before a write, on any host. The bot checks protections itself: its credential may be exempt.

import type { CommitInfo, HostAnswer, NewCommit, NewPullRequest, PullRequest } from "../../../core/ports/git.ts";
import { isRefusal, refuse } from "../../../core/refusal.ts";
import { unblocked } from "./answers.ts";
import { catchRefusal, Refused } from "./calls.ts";
import { entryAt, isFile, objectId } from "./files.ts";
import { type Block, type CheckedCommit, type Host, type HostedPullRequest, isBranchName } from "./host.ts";
import type { HostedSettings } from "./settings.ts";

export async function toHostAnswer<T>(write: () => Promise<HostAnswer<T>>): Promise<HostAnswer<T>> {
  const answer = await catchRefusal(write);
  return isRefusal(answer) ? { kind: "refused", refusal: answer } : answer;
}

export const movedAnswer = (message: string) => ({ kind: "moved", message }) as const;
export const done = { kind: "done", value: null } as const;
const notStarted: Block = { blockedBy: "checks", statusText: "checks may not have started yet" };

export function requireBranch({ name, branches }: HostedSettings, branch: string): void {
  if (isBranchName(branch) && (branches.length === 0 || branches.includes(branch))) return;
  const hint = "The admin of the bot lists the repository's `branches` in the configuration.";
  throw new Refused(refuse("target-refuses", `The bot may not change the branch ${branch} of ${name}.`, hint));
}

/** Whether the branch was certainly not created by the bot. */
export async function isForeignBranch(host: Host, { branches }: HostedSettings, branch: string): Promise<boolean> {
  return branches.includes(branch) || branch === (await host.calls.defaultBranch());
}

export async function checkFiles(
  host: Host,
  parent: string,
  wanted: NewCommit["files"],
): Promise<CheckedCommit["files"] | ReturnType<typeof movedAnswer>> {
  const files: CheckedCommit["files"][number][] = [];
  for (const { path, before, after } of wanted) {
    const entry = await entryAt(host, parent, path);
    if (entry === null || !isFile(entry) || entry.id !== objectId("blob", Buffer.from(before), parent))
      return movedAnswer(`${path} is not as it was read`);
    files.push({ ...entry, base64: Buffer.from(after).toString("base64") });
  }
  return files;
}

export async function commit(
  host: Host,
  settings: HostedSettings,
  request: NewCommit,
): Promise<HostAnswer<CommitInfo>> {
  const { branch, isNewBranch, parent } = request;
  requireBranch(isNewBranch ? { ...settings, branches: [] } : settings, branch);
  const files = await checkFiles(host, parent, request.files);
  if ("kind" in files) return files;
  const head = await host.branchHead(branch);
  if (isNewBranch && head !== null && (await isForeignBranch(host, settings, branch)))
    return movedAnswer(`the branch ${branch} exists`);
  if (head !== null && (await host.needsPullRequest(branch))) {
    const message = `The branch ${branch} of ${settings.name} is protected, so it takes only pull requests.`;
    const hint = "The admin of the bot sets `delivery: pullRequest` for the repository.";
    return { kind: "refused", refusal: refuse("target-refuses", message, hint) };
  }
  // Gitea needs two calls for a new branch. A branch still at the parent is left from an attempt that ended between them.
  if (head !== parent && !(isNewBranch && head === null))
    return movedAnswer(isNewBranch ? `the branch ${branch} exists` : `the branch ${branch} has moved`);
  return host.commit({ ...request, isNewBranch: head === null, files });
}

export async function deleteBranch(host: Host, settings: HostedSettings, branch: string): Promise<HostAnswer<null>> {
  if (!isBranchName(branch) || (await isForeignBranch(host, settings, branch))) {
    const message = `The bot did not create the branch ${branch} of ${settings.name}.`;
    return { kind: "refused", refusal: refuse("target-refuses", message, "Delete it on the Git host if you must.") };
  }
  if ((await host.branchHead(branch)) === null) return done;
  const answer = await host.deleteBranch(branch);
  if (answer.kind === "done") return done;
  // Hosts delete the branch of a merged pull request by themselves, a moment later.
  return (await catchRefusal(() => host.branchHead(branch))) === null ? done : answer;
}

export async function withBlock(found: HostedPullRequest, settings: HostedSettings): Promise<PullRequest> {
  const { createdAtMs, block, ...pull } = found;
  if (pull.state !== "open") return { ...pull, ...unblocked };
  const blocked = await block();
  // The host's creation time is real time, so it is compared with `Date.now()` and not with the bot's clock.
  const isOldEnough = Date.now() - createdAtMs >= settings.checksStartWithinMs;
  return { ...pull, ...blocked, ...(blocked.blockedBy === null && !isOldEnough && notStarted) };
}

export async function openPullRequest(
  host: Host,
  settings: HostedSettings,
  request: NewPullRequest,
): Promise<HostAnswer<PullRequest>> {
  requireBranch(settings, request.base);
  const answer = await host.openPullRequest(request);
  if (answer.kind !== "done") return answer;
  const { createdAtMs: _, ...pull } = answer.value;
  return { kind: "done", value: { ...pull, ...notStarted } };
}

export async function closePullRequest(host: Host, number: number): Promise<HostAnswer<null>> {
  if ((await host.pullRequest(number)).state === "open") {
    const answer = await host.closePullRequest(number);
    if (answer.kind !== "done") return answer;
  }
  // A host may accept the call for a pull request that was merged a moment before.
  const after = await catchRefusal(() => host.pullRequest(number));
  if (isRefusal(after) || after.state === "open") return { kind: "unknown", message: "it is not seen to be closed" };
  return after.state === "merged" ? movedAnswer("the pull request is merged") : done;
}
