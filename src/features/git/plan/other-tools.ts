// Says which other tools would undo a commit. One that does so within minutes refuses it; the others are a risk.

import { textAt } from "../../../core/json/json.ts";
import { imageUpdaters } from "../../../core/kube/gitops-app.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import type { OwnerInput } from "../../../core/ports/owner.ts";
import type { Edit } from "../../../core/records/edit.ts";
import type { FileChange } from "../../../core/records/git.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { isArgo } from "../../../kubernetes/gitops/app.ts";
import { fieldKind } from "../../../kubernetes/locate/goal.ts";
import { describeGenerated } from "../locate/generated.ts";
import type { App } from "./apps.ts";
import type { Checkout } from "./checkout.ts";
import type { DeployingApp } from "./find-app.ts";
import { findImageUpdater } from "./image-updaters.ts";

type Input = Pick<OwnerInput, "clusters" | "commandContext"> & Pick<DeployingApp, "app" | "live">;

/** As a catalogued risk it stays outside the digest, and can only make a decision stricter. */
const toRisk = ({ live }: Pick<Input, "live">, message: string): RiskFact => ({
  kind: "tool-owns-file",
  level: "medium",
  says: message,
  object: fullName(live.ref),
  catalogued: true,
});

/** Reads with the bot's rights, since the updater also reverts the change of a person who can't see it. */
export async function checkImageUpdaters(input: Input, edits: readonly Edit[]): Promise<readonly RiskFact[] | Refusal> {
  const { app, clusters, commandContext, live } = input;
  const images = edits
    .filter(
      ({ path, before, after }) =>
        fieldKind({ path, value: after }) === "image" && typeof before === "string" && before !== after,
    )
    .map(({ before }) => String(before));
  const bot = images.length > 0 && isArgo(app.object) ? clusters.as({ kind: "bot" }).get(app.ref.cluster) : null;
  const updater = bot === null ? null : await findImageUpdater(bot, app.object, images);
  if (updater === null) return [];
  // The rights of an earlier version lack this list, and a rollback must not fail for that.
  if (isRefusal(updater)) {
    const why =
      updater.code === "cluster-forbids"
        ? "It may not list ImageUpdaters: its admin must apply the output of `countersign rbac` again."
        : updater.message;
    return [toRisk(input, `The bot can't tell whether Argo CD Image Updater will set this image again. ${why}`)];
  }
  const [namespace, name] = [textAt(updater, "metadata", "namespace"), textAt(updater, "metadata", "name")];
  const isReadable =
    (await clusters.get(app.ref.cluster)?.mayRead({ ...imageUpdaters, verb: "get", namespace })) === true;
  const message = `Argo CD Image Updater sets the image of ${fullName(live.ref)}. A commit would work against it.`;
  const where = isReadable ? `the ImageUpdater ${namespace}/${name}` : "its ImageUpdater";
  const hint = `Limit the versions with \`allowTags\` or \`ignoreTags\` in ${where}, or take the image off its list.`;
  // What people have approved still runs.
  return commandContext.approved === undefined
    ? refuse("owner-reverts", message, hint)
    : [toRisk(input, `${message} ${hint}`)];
}

/** `apps` are those whose render changes. */
export async function findToolRisks(
  input: Pick<Input, "live">,
  { branch, trees }: Pick<Checkout, "branch" | "trees">,
  { files, apps }: { readonly files: readonly FileChange[]; readonly apps: readonly App[] },
): Promise<readonly RiskFact[]> {
  const generated = await Promise.all(
    files.map(({ path }) => describeGenerated(trees[0].directory, branch.branch, path)),
  );
  return [...new Set([...apps.map(describeKargo), ...generated])].flatMap((message) =>
    message === null ? [] : [toRisk(input, message)],
  );
}

function describeKargo({ object, title }: App): string | null {
  const stage = textAt(object, "metadata", "annotations", "kargo.akuity.io/authorized-stage");
  if (stage === "" || title === null) return null;
  return `Kargo's stage ${oneLine(stage, 130)} promotes to ${title}, and its next promotion may undo the change. To make it last, promote freight that has it.`;
}
