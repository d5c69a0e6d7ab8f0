// The log search that all log systems share: discovers fields, and checks results for namespace and cluster.
import type { LogLine, LogSearch, LogSearchQuery, LogSearchResult } from "../../core/ports/log-search.ts";
import { isRefusal, type Refusal, refuseValue } from "../../core/refusal.ts";
import { checkedCounts, checkedLines, checkedPatterns, linesThatFit } from "./log-checks.ts";
import type { ConfiguredFields, Fields } from "./log-fields.ts";
import type { Origin } from "./log-origin.ts";
import { searchRedacted } from "./log-redaction.ts";
import { searchWithoutRows } from "./log-rows.ts";
import type { LogSystem } from "./log-system.ts";

/** Only `createCheckedLogs` can make a `Logs`, so no system goes without its checks. */
const checked: unique symbol = Symbol("checked");

export interface Logs extends LogSearch {
  readonly [checked]: true;
  /** Returns null if the server answers and has the fields that are needed. */
  examine(): Promise<Refusal | null>;
  /** For `doctor`: the newest lines of any namespace and cluster, with their value of `label`. */
  sample(range: Range, label: string | null): Promise<LogSearchResult<readonly SampledLine[]> | Refusal>;
}

type Range = Pick<LogSearchQuery, "fromMs" | "untilMs">;
type Layouts = LogSearchResult<readonly Fields[]>;
type SampledLine = Origin & Pick<LogLine, "pod">;

const sampledLines = 200;

export function createCheckedLogs<Layout extends Fields>(system: LogSystem<Layout>, fields: ConfiguredFields): Logs {
  const unfiltered = createLogSearch(system, fields);
  return { ...unfiltered, ...searchRedacted(searchWithoutRows(unfiltered)) };
}

function createLogSearch(system: LogSystem, fields: ConfiguredFields): Logs {
  const cache = new Map<string | undefined, { readonly atMs: number; readonly found: Promise<Layouts | Refusal> }>();
  const fetchLayouts = async (label: string | undefined): Promise<Layouts | Refusal> => {
    const found = await system.layouts(label === undefined ? fields : { ...fields, cluster: label });
    if (isRefusal(found)) cache.delete(label);
    return found;
  };
  // A search's range ends at the current time, so its end serves as the clock.
  const layoutsAt = (atMs: number, label?: string): Promise<Layouts | Refusal> => {
    const cached = cache.get(label);
    if (cached !== undefined && Math.abs(atMs - cached.atMs) <= system.layoutsLastMs) return cached.found;
    const found = fetchLayouts(label);
    cache.set(label, { atMs, found });
    return found;
  };
  async function withLayouts<Answer extends LogSearchResult<unknown> | Refusal | null>(
    query: LogSearchQuery,
    search: (request: { readonly query: LogSearchQuery; readonly layouts: readonly Fields[] }) => Promise<Answer>,
    label = query.cluster?.label,
  ): Promise<Answer | Refusal> {
    const layouts = checkQuery(query) ?? (await layoutsAt(query.untilMs, label));
    if (isRefusal(layouts)) return layouts;
    const answer = await search({ query, layouts: layouts.found });
    if (answer === null || isRefusal(answer)) return answer;
    return { ...answer, warnings: [...layouts.warnings, ...answer.warnings] };
  }
  return {
    [checked]: true,
    async examine() {
      const cached = system.layoutsLastMs > 0 ? cache.get(undefined) : undefined;
      const layouts = await (cached?.found ?? (system.layoutsLastMs > 0 ? layoutsAt(0) : fetchLayouts(undefined)));
      if (cached === undefined || isRefusal(layouts)) return isRefusal(layouts) ? layouts : null;
      const result = await linesThatFit(system, { query: emptyLogQuery, layouts: layouts.found }, 1);
      return isRefusal(result) ? result : null;
    },
    async sample(range, label) {
      const query = { ...emptyLogQuery, ...range };
      const read = await withLayouts(
        query,
        (request) => linesThatFit(system, request, sampledLines),
        label ?? undefined,
      );
      if (isRefusal(read)) return read;
      const found = read.found.map(({ namespace, cluster, pod }) => ({ namespace, cluster, pod }));
      return { found, warnings: read.warnings };
    },
    lines: (query, max) => withLayouts(query, (request) => checkedLines(system, request, max)),
    perMinute: (query) => withLayouts(query, (request) => checkedCounts(system, request)),
    patterns: (query, max) => withLayouts(query, (request) => checkedPatterns(system, request, max)),
  };
}

/** A query for a minute in which no server has lines, so it costs nothing. */
export const emptyLogQuery: LogSearchQuery = {
  text: "",
  level: null,
  namespace: null,
  cluster: null,
  pods: null,
  fromMs: 0,
  untilMs: 60_000,
};

export const isNamespaceName = (name: string): boolean => /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(name);

/** In most log systems an empty name means every line that has none. */
function checkQuery({ namespace, pods }: LogSearchQuery): Refusal | null {
  if ((namespace === null || isNamespaceName(namespace)) && pods !== "") return null;
  return refuseValue(
    namespace ?? undefined,
    `“${namespace}” is not the name of a namespace.`,
    "Name the namespace or the workload.",
  );
}

/** A pattern for this text and no other. RE2 and JavaScript read it alike. */
export const literalPattern = (text: string): string => text.replaceAll(/[\\.+*?()|[\]{}^$]/g, "\\$&");
