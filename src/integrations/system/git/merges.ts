// Checks what must hold before a pull request is merged, queued or brought up to date, on any host.

import type { BranchUpdate, HostAnswer, PullRequest } from "../../../core/ports/git.ts";
import { refuse } from "../../../core/refusal.ts";
import { type Host, type HostedPullRequest, isBranchName } from "./host.ts";
import type { HostedSettings } from "./settings.ts";
import { checkFiles, done, isForeignBranch, movedAnswer, requireBranch, withBlock } from "./writes.ts";

type Pinned = Pick<PullRequest, "number" | "head">;

const pushedTo = movedAnswer("somebody has pushed to the pull request");
const withoutValue = (answer: HostAnswer<unknown>): HostAnswer<null> => (answer.kind === "done" ? done : answer);

export async function merge(
  host: Host,
  settings: HostedSettings,
  { number, head }: Pinned,
): Promise<HostAnswer<string>> {
  const found = await host.pullRequest(number);
  if (found.head !== head) return pushedTo;
  if (found.mergedAs !== null) return { kind: "done", value: found.mergedAs };
  if (found.state !== "open") return movedAnswer(`the pull request is ${found.state}`);
  requireBranch(settings, found.base);
  const pull = await withBlock(found, settings);
  if (pull.blockedBy !== null) return cannotMerge(settings, pull);
  // The credential may have the right to pass the queue by.
  if (pull.queue !== undefined) return cannotMerge(settings, { ...pull, statusText: "the branch has a merge queue" });
  return host.merge(found, () => readOwnMessage(host, found));
}

export async function enqueue(
  host: Host,
  settings: HostedSettings,
  { number, head }: Pinned,
): Promise<HostAnswer<null>> {
  const found = await host.pullRequest(number);
  if (found.head !== head) return pushedTo;
  if (found.state !== "open") return movedAnswer(`the pull request is ${found.state}`);
  requireBranch(settings, found.base);
  const pull = await withBlock(found, settings);
  if (pull.blockedBy !== null) return cannotMerge(settings, pull);
  if (pull.queue === undefined || host.queue === undefined) return movedAnswer("the branch has no merge queue");
  if (pull.queue === "queued") return done;
  return withoutValue(await host.queue.add(found));
}

export async function dequeue(host: Host, number: number): Promise<HostAnswer<null>> {
  return host.queue === undefined ? done : withoutValue(await host.queue.remove(number));
}

export async function updateBranch(
  host: Host,
  settings: HostedSettings,
  update: BranchUpdate,
): Promise<HostAnswer<null>> {
  const { number, head, branch, onto } = update;
  if (!isBranchName(branch) || (await isForeignBranch(host, settings, branch)))
    return { kind: "refused", refusal: host.calls.api.message(`the bot did not create the branch ${branch}`) };
  const files = await checkFiles(host, onto, update.files);
  if ("kind" in files) return files;
  const found = await host.pullRequest(number);
  if (found.state !== "open") return movedAnswer(`the pull request is ${found.state}`);
  if (found.head !== head || (await host.branchHead(branch)) !== head) return pushedTo;
  return withoutValue(await host.updateBranch({ ...update, files }));
}

function cannotMerge({ name }: HostedSettings, { number, url, blockedBy, statusText }: PullRequest): HostAnswer<never> {
  const why =
    blockedBy === "failed" ? `checks failed: ${statusText}` : blockedBy === "behind" ? "it is behind" : statusText;
  const message = `Pull request ${number} of ${name} can't be merged: ${why}.`;
  return { kind: "refused", refusal: refuse("target-refuses", message, `Look at it: ${url}`) };
}

/** After an update, the head is a merge commit with another message. */
async function readOwnMessage(host: Host, { base, head }: HostedPullRequest): Promise<string> {
  const baseHead = await host.branchHead(base);
  const added = baseHead === null ? [] : (await host.commitsBetween(baseHead, head)).commits;
  return added.findLast(({ parents }) => parents.length === 1)?.message ?? "";
}
