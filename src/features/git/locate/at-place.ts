// Lists the edits at a place that the configuration names.
import type { ConfiguredPlace } from "../../../core/ports/git.ts";
import type { YamlNode } from "../../../core/ports/yaml-outline.ts";
import { isScalar } from "../../../kubernetes/edits.ts";
import type { Path } from "../../../kubernetes/locate/assignments.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import { parseImage } from "../../../kubernetes/locate/image.ts";
import { type Leaf, listLeaves } from "../../../kubernetes/locate/leaves.ts";
import { withOldType } from "../../../kubernetes/locate/matches.ts";
import type { Candidate, Input } from "./candidate.ts";
import { dottedPath, nodeText, toJson } from "./nodes.ts";

export function candidatesAtPlace(
  place: Pick<ConfiguredPlace, "file" | "path">,
  all: readonly Candidate[],
  inputs: readonly Input[],
  goal: Goal,
): readonly Candidate[] {
  const inFile = all.filter(({ input }) => input.path === place.file);
  if (place.path === null) return inFile;
  const placePath = place.path.replaceAll(/\[([^\]]*)\]/g, ".$1").replace(/^\./, "");
  const isAtPlace = ({ document, path }: Pick<Candidate, "document" | "path">) =>
    path.join(".") === placePath || dottedPath(document, path) === placePath;
  const found = inFile.filter(
    (other) => isAtPlace(other) || other.assignments.some(({ path }) => isAtPlace({ ...other, path })),
  );
  const { value: scalar } = goal;
  if (found.length > 0 || !isScalar(scalar)) return found;
  const documents = inputs
    .filter(({ path }) => path === place.file)
    .flatMap((input) =>
      (input.documents.length > 0 ? input.documents : [undefined]).map((document) => ({ input, document })),
    );
  // The scalar need not look like the value: a template may build the value from it.
  const written = documents
    .flatMap((at) => listLeaves(at.document && toJson(at.document)).map((leaf) => ({ ...at, path: leaf.path, leaf })))
    .filter(isAtPlace);
  const missing = documents.flatMap((at) => {
    const path = findNewKey(at.document, placePath);
    const leaf: Leaf = { path: path ?? [], value: null, labels: [] };
    return path === null ? [] : [{ ...at, path, leaf }];
  });
  const tier = written.length > 0 ? "written" : "override";
  return (written.length > 0 ? written : missing).flatMap(({ leaf, ...at }) => {
    const values = goal.kind === "image" ? [parseImage(String(scalar)).version, scalar] : [withOldType(leaf, scalar)];
    return values.map((value): Candidate => ({ ...at, assignments: [{ path: at.path, value }], tier, fit: 0 }));
  });
}

/** Follows the dotted path as far as the document has it. Returns null unless what is missing are keys of maps. */
function findNewKey(node: YamlNode | undefined, dotted: string): Path | null {
  if (dotted === "" || (node?.kind === "scalar" && node.value !== null)) return null;
  const children =
    node?.kind === "list"
      ? node.items.flatMap((child, step) =>
          [nodeText(child, "name"), String(step)].map((name) => ({ name, step, child })),
        )
      : (node?.kind === "map" ? node.entries : []).map(({ key, value }) => ({ name: key, step: key, child: value }));
  const next = children.find(({ name }) => name !== "" && `${dotted}.`.startsWith(`${name}.`));
  if (next === undefined) return node?.kind === "list" ? null : dotted.split(".");
  const rest = findNewKey(next.child, dotted.slice(next.name.length + 1));
  return rest === null ? null : [next.step, ...rest];
}
