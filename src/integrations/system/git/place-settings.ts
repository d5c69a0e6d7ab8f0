// The configuration schema of a repository's `places`.

import * as s from "../../../core/config/settings.ts";
import { type Json, textAt } from "../../../core/json/json.ts";
import type { ConfiguredPlace } from "../../../core/ports/git.ts";

export const patternSetting = (pattern: string, example: string) =>
  s.kind<string>({ type: "string", pattern, maxLength: 500, examples: [example] });

const workloadPattern = "^[^:/ ]+:[^:/ ]+/[^:/ ]+$";

// Patterns have a key of their own, so that no accepted `workload` with a `*`, which matches nothing, starts to match.
const written = s.object(
  "Where one value of a workload is written.",
  ["value", "file"],
  {
    workload: patternSetting(workloadPattern, "production:shop/checkout")("Exactly one: CLUSTER:NAMESPACE/NAME."),
    workloads: patternSetting(
      workloadPattern,
      "*:shop/*",
    )(
      "In place of `workload`, a pattern with `*` and parts such as `{app}`. `file` and `path` may then hold these parts, and `{cluster}`, `{environment}`, `{namespace}`, `{name}` and `{container}`.",
    ),
    value: s.choice(["image", "replicas"])("Which value."),
    container: s.text("The container whose image it is. By default any."),
    file: s.text("The file's path in the repository.", { examples: ["apps/checkout/values.yaml"] }),
    path: s.text("The dotted path of the value in the file. By default it is searched there.", {
      examples: ["image.tag"],
    }),
  },
  { check: checkPlace },
);

export const place = s.readAs(
  written,
  ({ workload = "", workloads, container = null, path = null, ...rest }): ConfiguredPlace => ({
    ...rest,
    ...(workloads === undefined ? { workload } : { workload: workloads, isPattern: true }),
    container,
    path,
  }),
);

const partsIn = (text: string): readonly string[] => text.match(/\{\w+\}/g) ?? [];

function checkPlace(entry: Json): readonly s.Problem[] {
  const pattern = textAt(entry, "workloads");
  if ((pattern === "") === (textAt(entry, "workload") === ""))
    return [{ path: [], message: "A place needs either `workload` for one workload, or `workloads` for a pattern." }];
  if (pattern === "") return [];
  const named = partsIn(pattern);
  const problem = (key: string, message: string) => [{ path: [key], message, actual: textAt(entry, key) }];
  if (/[^\w.*:/-]/.test(pattern.replaceAll(/\{\w+\}/g, "*")))
    return problem("workloads", "A pattern holds only names, `*` and parts such as `{app}`.");
  if (/[*}][*{]/.test(pattern)) return problem("workloads", "Put a character such as `-` between two wildcards.");
  if (new Set(named).size < named.length) return problem("workloads", "Each part needs a name of its own.");
  const container = textAt(entry, "value") === "image" ? ["{container}"] : [];
  const known = [...new Set([...named, "{cluster}", "{environment}", "{namespace}", "{name}", ...container])];
  return ["file", "path"].flatMap((key) => {
    const rest = known.reduce((text, part) => text.replaceAll(part, ""), textAt(entry, key));
    const [unknown] = /\{[^{}]*\}|[{}*]/.exec(rest) ?? [];
    return unknown === undefined ? [] : problem(key, `“${unknown}” can't be filled in. Use ${known.join(", ")}.`);
  });
}
