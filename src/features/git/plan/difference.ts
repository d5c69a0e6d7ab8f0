// Finds what differs at a commit of the branch from that which an approval is bound to.

import { createHash } from "node:crypto";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { applySplices, isBoundToWholeApp } from "../../../core/records/git.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { withVariableNames } from "../../../kubernetes/gitops/placeholders.ts";
import { hashEachObject, hashHooks, hashSource } from "./binding.ts";
import { fingerprintOf } from "./fingerprint.ts";
import { findNewReader } from "./new-readers.ts";
import { type AppAtCommit, type BoundCommit, listDifferentObjects, renderApps } from "./render-apps.ts";

export interface Difference {
  /** Completes "Somebody has changed …". */
  readonly what: string;
  /** The name of the app, if it is bound as a whole and renders something else. */
  readonly wholeApp?: string;
}

type Found = Difference | Refusal | null;
type Texts = ReadonlyMap<string, string>;

/** For a commit that lacks the edit. `hooks` count only where the planner has found that a changed one waits. */
export async function findDifferenceBefore(bound: BoundCommit, commit: string, { hooks = false } = {}): Promise<Found> {
  const texts = await readBoundFiles(bound, commit, "before");
  if (isRefusal(texts) || "what" in texts) return texts;
  const edited = new Map(
    bound.change.files.map(({ path, splices }) => [path, applySplices(texts.get(path) ?? "", splices)]),
  );
  const apps = await renderApps(bound, commit, edited);
  if (isRefusal(apps)) return apps;
  return (
    (await compareApps(bound, apps, { hooks, withoutEdit: () => renderApps(bound, commit) })) ??
    findNewReader(bound, { commit, edited, app: apps[0] })
  );
}

/** For a commit that has the edit. */
export async function findDifferenceAfter(bound: BoundCommit, commit: string): Promise<Found> {
  const apps = await renderApps(bound, commit);
  if (isRefusal(apps)) return apps;
  async function withoutEdit() {
    const written = await readBoundFiles(bound, commit, "after");
    if (isRefusal(written) || "what" in written) return written;
    const earlier = await readBoundFiles(bound, bound.change.base, "before");
    return isRefusal(earlier) || "what" in earlier ? earlier : renderApps(bound, commit, earlier);
  }
  return compareApps(bound, apps, { hooks: false, withoutEdit });
}

async function readBoundFiles(
  { branch, change }: BoundCommit,
  commit: string,
  side: "before" | "after",
): Promise<Texts | Difference | Refusal> {
  const texts = new Map<string, string>();
  for (const file of change.files) {
    const text = await branch.repository.readFile(commit, file.path);
    if (isRefusal(text)) return text;
    if (text === null || createHash("sha256").update(text).digest("hex") !== file[side]) return { what: file.path };
    texts.set(file.path, text);
  }
  return texts;
}

interface Comparing {
  readonly hooks: boolean;
  withoutEdit(): Promise<readonly AppAtCommit[] | Difference | Refusal>;
}

async function compareApps(bound: BoundCommit, apps: readonly AppAtCommit[], how: Comparing): Promise<Found> {
  const { digestKey } = bound;
  let unedited: Awaited<ReturnType<Comparing["withoutEdit"]>> | undefined;
  for (const [index, app] of apps.entries()) {
    const { planned, live } = app;
    const { name } = planned.app;
    if (planned.bound !== undefined && !app.isDefinedByParent && hashSource(live, digestKey) !== planned.bound.source)
      return { what: `the source or the destination of ${name}` };
    const isAsPlanned = (objects: readonly KubeObject[]) => fingerprintOf(objects, digestKey) === planned.fingerprint;
    const objects = isAsPlanned(app.objects) ? app.objects : await app.stable();
    if (isRefusal(objects)) return objects;
    if (isAsPlanned(objects)) continue;
    if (planned.bound === undefined || isBoundToWholeApp(planned))
      return { what: `what ${name} renders`, wholeApp: name };
    const hashes = hashEachObject(objects, digestKey);
    const other = Object.entries(planned.bound.objects).find(([object, hash]) => (hashes.get(object) ?? "") !== hash);
    if (other !== undefined) return { what: withVariableNames(other[0]) };
    if (how.hooks && hashHooks(live, objects, digestKey) !== planned.bound.hooks) return { what: `a hook of ${name}` };
    // The neighbours may differ, but not because of the edit.
    unedited ??= await how.withoutEdit();
    if (isRefusal(unedited) || "what" in unedited) return unedited;
    const before = unedited[index];
    if (before === undefined) throw new Error(`${name} was rendered only with the edit`);
    const reached = await listDifferentObjects([before, app], Object.keys(planned.bound.objects));
    if (isRefusal(reached)) return reached;
    if (reached[0] !== undefined)
      return { what: `${withVariableNames(reached[0])}, which the edit would now change too` };
  }
  return null;
}
