// Reads the project's TypeScript files and their imports, for the architecture tests.
import { globSync, readFileSync } from "node:fs";
import { dirname, join, normalize } from "node:path";

export interface Import {
  /** A path from the repository's root, or the name of a package. */
  readonly target: string;
  /** `type` imports are erased, and `dynamic` ones load later. */
  readonly kind: "static" | "type" | "dynamic";
}

export interface SourceFile {
  readonly file: string;
  readonly text: string;
  readonly lines: number;
  readonly imports: readonly Import[];
}

export function readSource(file: string, text: string): SourceFile {
  const resolve = (name = "") => (name.startsWith(".") ? normalize(join(dirname(file), name)) : name);
  const declared = text.matchAll(/^(?:import|export)\s+(type\s)?(?:[^;"]*?from\s+)?"([^"]+)";/gm);
  const imports: Import[] = [
    ...[...declared].map(([, type, name]): Import => ({ target: resolve(name), kind: type ? "type" : "static" })),
    ...[...text.matchAll(/\bimport\(\s*"([^"]+)"/g)].map(
      ([, name]): Import => ({ target: resolve(name), kind: "dynamic" }),
    ),
  ];
  return { file, text, lines: text.split("\n").length - 1, imports };
}

export const files: readonly SourceFile[] = globSync("{src,demo,test,bench}/**/*.ts")
  .toSorted()
  .map((file) => readSource(file, readFileSync(file, "utf8")));
export const sources = files.filter(({ file }) => file.startsWith("src/"));
export const byPath: ReadonlyMap<string, SourceFile> = new Map(files.map((one) => [one.file, one]));

export const isIn = (path: string, places: readonly string[]): boolean =>
  places.some((place) => path === place || path.startsWith(`${place}/`));

/** Returns the groups of nodes that reach each other, by Tarjan's algorithm. */
export function findCycles(nodes: readonly string[], edgesOf: (node: string) => readonly string[]): string[][] {
  const order = new Map<string, number>();
  const stack: string[] = [];
  const cycles: string[][] = [];
  const visit = (node: string): number => {
    const own = order.size;
    order.set(node, own);
    stack.push(node);
    let lowest = own;
    for (const next of edgesOf(node)) {
      const seen = order.get(next);
      if (seen === undefined) lowest = Math.min(lowest, visit(next));
      else if (stack.includes(next)) lowest = Math.min(lowest, seen);
    }
    const group = lowest === own ? stack.splice(stack.indexOf(node)) : [];
    if (group.length > 1) cycles.push(group.toSorted());
    return lowest;
  };
  for (const node of nodes) if (!order.has(node)) visit(node);
  return cycles;
}
