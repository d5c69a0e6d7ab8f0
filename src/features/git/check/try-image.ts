// Plans a commit of another version of one container's image, and keeps what an admin needs to know of the plan.

import { hash } from "node:crypto";
import { fullName, type ObjectRef } from "../../../core/kube/kube.ts";
import { findCommit } from "../../../core/records/git.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { errorMessage } from "../../../core/text/error-message.ts";
import { parseImage } from "../../../kubernetes/images.ts";
import type { Planner } from "./planner.ts";

export interface Container {
  readonly workload: ObjectRef;
  readonly name: string;
  readonly image: string;
}

export interface Problem {
  readonly message: string;
  readonly hint: string;
  /** `unchecked`: the check got no answer, so the bot may or may not be able to commit. */
  readonly kind: "refused" | "unchecked";
}

export interface PossibleCommit {
  readonly kind: "commit";
  readonly repository: string;
  readonly branch: string;
  readonly files: readonly string[];
  /** The other objects that change with the image. */
  readonly others: readonly string[];
  /** Which other tools may undo the commit. */
  readonly warnings: readonly string[];
  /** What the plan would have read too, if the check had the right. */
  readonly unread: readonly string[];
}

export async function tryImage(planner: Planner, container: Container): Promise<PossibleCommit | Problem> {
  const view = planner.openView();
  try {
    const plan = await planner.planSetImage(
      view,
      container.workload,
      `${container.name}=${otherVersion(container.image)}`,
    );
    if (isRefusal(plan)) return toProblem(plan, view.unread);
    const commit = findCommit(plan.changes);
    if (commit === undefined)
      return { kind: "unchecked", message: "Its app no longer takes it from Git.", hint: "Run the check again." };
    return {
      kind: "commit",
      repository: commit.repository,
      branch: commit.branch,
      files: commit.files.map(({ path }) => path),
      others: commit.objects.slice(1).map(({ object }) => fullName(object)),
      warnings: plan.risks.filter(({ kind }) => kind === "tool-owns-file").map((risk) => risk.says),
      unread: [...view.unread],
    };
  } catch (error) {
    return { kind: "unchecked", message: `The plan failed: ${errorMessage(error)}`, hint: "Report this as a bug." };
  }
}

export const readRightHint =
  "Give the bot the right to list them, or name one of its accounts that may read them: countersign doctor --workloads --account NAME";

const unanswered: readonly Refusal["code"][] = ["cluster-unreachable", "cluster-forbids", "target-unreachable", "busy"];

/** A refusal may be due to an object that the check could not read, and that a person can. */
export function toProblem({ code, message, hint }: Refusal, unread: ReadonlySet<string> = new Set()): Problem {
  if (unread.size === 0) return { kind: unanswered.includes(code) ? "unchecked" : "refused", message, hint };
  const lacking = `The bot may not read ${[...unread].join(", ")}. Without them: ${message}`;
  return { kind: "unchecked", message: lacking, hint: readRightHint };
}

/** Keeps the form of the version, because charts parse tags, and a digest is often written under a key of its own. */
export function otherVersion(image: string): string {
  const { repository, tag, digest } = parseImage(image);
  const otherDigest = digest === "" ? "" : `@sha256:${hash("sha256", digest)}`;
  if (tag === "" && digest !== "") return `${repository}${otherDigest}`;
  // The next number may be in Git already.
  const raised = tag.replace(/\d+(?=\D*$)/, (number) => String(BigInt(number) + 1000n));
  return `${repository}:${raised === tag ? "1000.0.0" : raised}${otherDigest}`;
}
