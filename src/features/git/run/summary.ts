// Describes a commit in a few lower-case words, for a title that must pass a commit lint.

import { at, numberAt } from "../../../core/json/json.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { templateImages } from "../../../kubernetes/history.ts";
import { parseImage } from "../../../kubernetes/locate/image.ts";

const maxTagLength = 40;
/** `sha256:` and twelve digits. */
const shortDigestLength = 19;

/** For example "set image to v1.5.0", "roll back to v1.4.0" or "scale to 4". Other changes get only their verb. */
export function summarizeCommit(verb: string, { before, after }: Pick<PreviewedChange, "before" | "after">): string {
  const [old = [], images = []] = [before, after].map((object) => templateImages(at(object, "spec", "template")));
  const [version, other] = new Set(images.filter((image, index) => image !== old[index]).map(formatVersion));
  const isRollback = verb === "rollback" || verb === "undo";
  if (version !== undefined)
    return `${isRollback ? "roll back" : "set image"} to ${version}${other === undefined ? "" : " and more"}`;
  if (isRollback) return "roll back";
  const [was, replicas] = [before, after].map((object) => numberAt(object, 1, "spec", "replicas"));
  return was === replicas ? verb : `scale to ${replicas}`;
}

function formatVersion(image: string): string {
  const { tag, digest } = parseImage(image);
  return tag.slice(0, maxTagLength) || digest.slice(0, shortDigestLength) || "latest";
}
