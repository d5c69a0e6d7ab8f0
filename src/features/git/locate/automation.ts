// Recognises images that Flux's image automation or Argo CD Image Updater keeps up to date.
import { basename } from "node:path/posix";
import { textAt } from "../../../core/json/json.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import { endsImage, parseImage } from "../../../kubernetes/locate/image.ts";
import type { Candidate } from "./candidate.ts";
import { lineEnd } from "./new-text.ts";
import { nodeAt } from "./nodes.ts";
import type { AppInCluster } from "./wanted.ts";

export interface Automation {
  readonly name: string;
  /** How to make the change last. */
  readonly hint: string;
}

const updater: Automation = {
  name: "Argo CD Image Updater",
  hint: "Limit the versions that it chooses with the app's annotation `allow-tags` or `ignore-tags`, or take the image off its list.",
};

const flux: Automation = {
  name: "Flux's image automation",
  hint: "Limit the versions that its ImagePolicy chooses, or remove the marker `$imagepolicy` from that line.",
};

/** Either name may leave out the registry, and `listed` may end in a constraint. */
export function namesImage(listed: string, image: string): boolean {
  const [a, b] = [parseImage(listed).name, parseImage(image).name];
  return endsImage(a, b) || endsImage(b, a);
}

/** The annotation has `ALIAS=IMAGE:CONSTRAINT` for each image. */
export function findAppAutomation({ object }: AppInCluster, goal: Goal): Automation | null {
  const list = textAt(object, "metadata", "annotations", "argocd-image-updater.argoproj.io/image-list");
  const isListed = list
    .split(",")
    .some((entry) => namesImage(entry.trim().replace(/^[\w.-]+=/, ""), String(goal.current)));
  return goal.kind === "image" && isListed ? updater : null;
}

export function findAutomation({ input, document, path, assignments }: Candidate, goal: Goal): Automation | null {
  if (goal.kind === "image" && basename(input.path).startsWith(".argocd-source-")) return updater;
  const nodes = [path, ...assignments.map((assignment) => assignment.path)].flatMap(
    (nodePath) => nodeAt(document, ...nodePath) ?? [],
  );
  const isMarked = nodes.some(
    ({ kind, end }) => kind === "scalar" && input.text.slice(end, lineEnd(input.text, end)).includes("$imagepolicy"),
  );
  return isMarked ? flux : null;
}
