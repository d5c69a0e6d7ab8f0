// Lists what the package's entry points export. Types exist only in the source, so they are read from there.
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** Each key is also one of a release's `names.json`. */
export const currentExports = () => ({
  operatorKit: namesIn("src/operator-kit/index.ts").toSorted(),
  plugin: namesIn("src/plugin/index.ts").toSorted(),
  pluginTesting: namesIn("src/plugin-kit/types.ts").toSorted(),
});

function namesIn(file: string): readonly string[] {
  const text = readFileSync(file, "utf8");
  const all = (pattern: RegExp) => [...text.matchAll(pattern)].map(([, found = ""]) => found);
  return [
    ...all(/^export (?:async |declare )?(?:function|const|class|interface|type) (\w+)/gm),
    ...all(/^export (?:type )?\{([^}]*)\}/gm).flatMap((list) => list.match(/\w+(?=\s*(?:,|$))/g) ?? []),
    ...all(/^export (?:type )?\* from "(.+)"/gm).flatMap((other) => namesIn(join(dirname(file), other))),
  ];
}
