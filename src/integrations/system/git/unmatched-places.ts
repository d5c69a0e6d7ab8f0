// Finds the entries of `places` that can never match a workload or a file.

import { posix } from "node:path";
import type { SectionProblem } from "../../../core/config/settings.ts";
import { at, type Json, listAt, textAt } from "../../../core/json/json.ts";

/** Checks a host's whole section. Released configurations may have such an entry with `workload`, so that only warns. */
export function findUnmatchedPlaces(servers: Json, clusters: readonly string[]): readonly SectionProblem[] {
  return listAt(servers).flatMap((server, serverIndex) => {
    const served = [at(server, "clusters") ?? []].flat();
    return listAt(server, "repositories").flatMap((repository, index) =>
      listAt(repository, "places").flatMap((entry, place) => {
        const key = at(entry, "workloads") === undefined ? "workload" : "workloads";
        return [...checkWorkload(entry, key, { clusters, served }), ...checkFile(entry, key)].map((problem) => ({
          ...problem,
          path: [serverIndex, "repositories", index, "places", place, ...problem.path],
          ...(key === "workload" && { isWarning: true as const }),
        }));
      }),
    );
  });
}

type Key = "workload" | "workloads";

interface Clusters {
  readonly clusters: readonly string[];
  /** The server's own `clusters`. Empty: all. */
  readonly served: readonly Json[];
}

const part = /\{\w+\}/g;

function checkWorkload(entry: Json, key: Key, { clusters, served }: Clusters): readonly SectionProblem[] {
  const written = textAt(entry, key);
  const [cluster = "", names = ""] = written.split(":");
  const problem = (message: string) => [{ path: [key], message, actual: written }];
  if (written === "") return [];
  if (key === "workload" && /[*{]/.test(written))
    return problem("A pattern matches nothing under `workload`; did you mean `workloads`?");
  const matched = clusters.filter((name) => posix.matchesGlob(name, cluster.replaceAll(part, "?*")));
  if (matched.length === 0)
    return [{ path: [key], message: `There is no cluster “${cluster}”`, known: clusters, actual: cluster }];
  if (served.length > 0 && !matched.some((name) => served.includes(name)))
    return problem(`The cluster “${cluster}” is not among this server's \`clusters\`.`);
  const lower = names.replaceAll(/\{\w+\}|[A-Z]/g, (text) => (text.length === 1 ? text.toLowerCase() : text));
  return lower === names
    ? []
    : problem(`Namespaces and workloads have no capitals; did you mean “${cluster}:${lower}”?`);
}

function checkFile(entry: Json, key: Key): readonly SectionProblem[] {
  const file = textAt(entry, "file");
  const problem = (message: string, at = "file") => [{ path: [at], message, actual: textAt(entry, at) }];
  const unfilled = key === "workload" ? ["file", "path"].find((name) => textAt(entry, name).match(part)) : undefined;
  if (unfilled !== undefined)
    return problem("Nothing in braces is filled in with `workload`; did you mean `workloads`?", unfilled);
  if (file.endsWith("/")) return problem("This is a folder. Name the file in it.");
  const meant = posix.normalize(`/${file.replaceAll("\\", "/")}`).slice(1);
  return meant === file ? [] : problem(`Write the path from the repository's root; did you mean “${meant}”?`);
}
