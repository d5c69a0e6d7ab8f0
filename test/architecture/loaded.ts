// Measures what a file loads, and ranks its imports by the lines that only they bring in.
// `node test/architecture/loaded.ts [FILE]` prints the heaviest. The default is the executor.
import { byPath, type SourceFile } from "./graph.ts";

type Graph = ReadonlyMap<string, SourceFile>;

export const executor = "src/dispatch/execute/execute.ts";

/** The cap only falls. To add to the executor, first cut as much: this script shows where. */
export const maxExecutorLines = 22_500;

/** Dynamic imports count. Imports of types don't, because they are erased. */
const importsAtRunTime = (graph: Graph, { imports }: SourceFile): readonly SourceFile[] =>
  imports.flatMap(({ target, kind }) => (kind === "type" ? [] : (graph.get(target) ?? [])));

export function loadedBy(
  root: string,
  graph = byPath,
  without?: readonly [SourceFile, SourceFile],
): readonly SourceFile[] {
  const first = graph.get(root);
  if (first === undefined) throw new Error(`There is no file ${root}.`);
  const loaded = new Set([first]);
  for (const from of loaded)
    for (const to of importsAtRunTime(graph, from)) if (from !== without?.[0] || to !== without[1]) loaded.add(to);
  return [...loaded];
}

export const countLines = (files: readonly SourceFile[]): number => files.reduce((sum, { lines }) => sum + lines, 0);

/** One line for each import without which less would be loaded, the heaviest first. */
export function rankImports(root: string, graph = byPath): readonly string[] {
  const loaded = loadedBy(root, graph);
  const all = countLines(loaded);
  return loaded
    .flatMap((from) => [...new Set(importsAtRunTime(graph, from))].map((to) => [from, to] as const))
    .map((edge) => ({ edge, saved: all - countLines(loadedBy(root, graph, edge)) }))
    .filter(({ saved }) => saved > 0)
    .toSorted((a, b) => b.saved - a.saved)
    .map(({ edge: [from, to], saved }) => `${saved} ${from.file} → ${to.file}`);
}

if (import.meta.main) {
  const [root = executor] = process.argv.slice(2);
  console.log([`${root} loads ${countLines(loadedBy(root))} lines.`, ...rankImports(root).slice(0, 60)].join("\n"));
}
