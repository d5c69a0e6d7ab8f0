// Recognises images that Flux's image automation or Argo CD Image Updater keeps up to date.
import { basename } from "node:path/posix";
import { textAt } from "../../../core/json/json.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import { endsImage, parseImage } from "../../../kubernetes/locate/image.ts";
import type { Candidate } from "./candidate.ts";
import { lineEnd } from "./new-text.ts";
import { nodeAt } from "./nodes.ts";
import type { AppInCluster } from "./wanted.ts";

const updater = "Argo CD Image Updater";

/** The annotation has `ALIAS=IMAGE:CONSTRAINT` for each image. */
export function findAppAutomation({ object }: AppInCluster, goal: Goal): string | null {
  const list = textAt(object, "metadata", "annotations", "argocd-image-updater.argoproj.io/image-list");
  const names = list.split(",").map((entry) => parseImage(entry.trim().replace(/^[\w.-]+=/, "")).name);
  const { name } = parseImage(String(goal.current));
  return goal.kind === "image" && names.some((listed) => endsImage(name, listed) || endsImage(listed, name))
    ? updater
    : null;
}

export function findAutomation({ input, document, path, assignments }: Candidate, goal: Goal): string | null {
  if (goal.kind === "image" && basename(input.path).startsWith(".argocd-source-")) return updater;
  const nodes = [path, ...assignments.map((assignment) => assignment.path)].flatMap(
    (nodePath) => nodeAt(document, ...nodePath) ?? [],
  );
  const isMarked = nodes.some(
    ({ kind, end }) => kind === "scalar" && input.text.slice(end, lineEnd(input.text, end)).includes("$imagepolicy"),
  );
  return isMarked ? "Flux's image automation" : null;
}
