// Lists what `countersign/operator-kit` exports. Types exist only in the source, so they are read from there.
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";

export const kitExports = (): readonly string[] => namesIn("src/operator-kit/index.ts").toSorted();

function namesIn(file: string): readonly string[] {
  const text = readFileSync(file, "utf8");
  const all = (pattern: RegExp) => [...text.matchAll(pattern)].map(([, found = ""]) => found);
  return [
    ...all(/^export (?:async )?(?:function|const|class|interface|type) (\w+)/gm),
    ...all(/^export (?:type )?\{([^}]*)\}/gm).flatMap((list) => list.match(/\w+(?=\s*(?:,|$))/g) ?? []),
    ...all(/^export (?:type )?\* from "(.+)"/gm).flatMap((other) => namesIn(join(dirname(file), other))),
  ];
}
