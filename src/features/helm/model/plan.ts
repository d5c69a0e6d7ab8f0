// Plans a rollback, an upgrade or a test of a release.

import { draft } from "../../../changes/drafts/change.ts";
import type { ReleaseContent } from "../../../core/ports/helm.ts";
import {
  helmInstallVerb,
  helmUninstallVerb,
  isReinstallation,
  type ReleaseChange,
} from "../../../core/records/helm.ts";
import type { Draft, Invocation, Undo } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { AccessRule } from "../../../core/verbs/action.ts";
import { formatDoubt } from "../../../kubernetes/reversal.ts";
import { findHooks } from "./hooks.ts";
import { previewTouchedObjects } from "./objects.ts";
import { checkNotOwnedByFlux, checkNotPending } from "./obstacles.ts";
import { type FoundRelease, findRelease, findRevision, type HelmPorts, type ReleaseArgs } from "./release.ts";
import { planRun } from "./run.ts";

/** A chart may hold any kind, so the admin lists the allowed kinds. Secrets are allowed only if they are listed. */
export const helmAccess: readonly AccessRule[] = [
  { listed: true, verbs: ["get", "list", "watch", "create", "update", "patch", "delete"] },
];

export interface ChangeableRelease extends FoundRelease {
  readonly current: ReleaseContent;
}

export async function findChangeableRelease(ports: HelmPorts, args: ReleaseArgs): Promise<ChangeableRelease | Refusal> {
  const found = await findRelease(ports, args);
  if (isRefusal(found)) return found;
  const current = checkNotPending(found) ?? (await found.helm.content(found.newest));
  if (isRefusal(current)) return current;
  return checkNotOwnedByFlux(found, current) ?? found.helm.checkProgram() ?? { ...found, current };
}

export function checkDeployed(found: FoundRelease): Refusal | null {
  const { newest, title, words } = found;
  if (newest.status === "deployed") return null;
  const message = `Revision ${newest.revision} of ${title} is ${newest.status}, not deployed.`;
  const hint = isRefusal(findRevision(found, undefined))
    ? `It has no earlier revision to go back to. To install it anew, first remove it: \`/ops helm uninstall ${words}\``
    : `Roll it back first: \`/ops helm rollback ${words}\``;
  return refuse("unsupported-strategy", message, hint);
}

interface ReleaseSpec extends Pick<ReleaseChange, "base" | "set" | "assignments" | "numberTypes" | "chart"> {
  readonly action: "rollback" | "upgrade" | "test";
  readonly next: ReleaseContent;
  readonly title: string;
}

export async function planRelease(
  found: ChangeableRelease,
  { next, title, ...spec }: ReleaseSpec,
): Promise<Draft | Refusal> {
  const { action } = spec;
  const objects = action === "test" ? [] : await previewTouchedObjects(found, { old: found.current, next });
  if (isRefusal(objects)) return objects;
  const hooks = await findHooks(found, next, action);
  if (isRefusal(hooks)) return hooks;
  const run = await planRun(found, { ...spec, fingerprint: next.fingerprint }, { objects, hooks });
  if (isRefusal(run)) return run;

  const { change, parts } = run;
  return draft({
    ...parts,
    title,
    undo: found.newest.status === "uninstalled" ? uninstallAgain(change) : buildUndo(change),
    alsoDecidedAs: otherCommands(change, next),
  });
}

function otherCommands(change: ReleaseChange, { version }: ReleaseContent): Invocation | readonly Invocation[] {
  const { action, name, cluster, namespace } = change;
  if (action !== "rollback") return { verb: "apply", args: { cluster, namespace } };

  const rollback = { verb: "rollback", args: {} };
  if (!isReinstallation(change)) return rollback;
  return [rollback, { verb: helmInstallVerb, args: { release: name, cluster, namespace, version } }];
}

/** Another rollback would leave the release installed. */
function uninstallAgain({ name, cluster, namespace }: ReleaseChange): Undo {
  const args = { release: name, cluster, namespace, keepHistory: "" };
  return { kind: "command", invocation: { verb: helmUninstallVerb, args }, says: "Uninstall it, and keep its history" };
}

function buildUndo({ action, name, namespace, cluster, from, objects }: ReleaseChange): Undo {
  if (action === "test") return { kind: "none", because: "a test makes no new revision." };
  const args = { release: name, revision: String(from.revision), cluster, namespace };
  return {
    kind: "command",
    invocation: { verb: "helm rollback", args },
    says: `Roll back to revision ${from.revision}${formatDoubt(objects)}`,
  };
}
