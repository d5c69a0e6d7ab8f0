// The log search that all log systems share: discovers fields once, and checks results for namespace and cluster.
import type { LogLevel, LogSearch, LogSearchQuery } from "../../core/ports/log-search.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { checkedCounts, checkedLines, checkedPatterns } from "./log-checks.ts";
import { type Fields, fieldsAmong, type NamedFields } from "./log-fields.ts";
import { searchWithoutRows } from "./log-rows.ts";
import type { LogSystem } from "./log-system.ts";

/** Only `searchIn` can make one, so no system goes without its checks. */
const checked: unique symbol = Symbol("checked");

export interface Logs extends LogSearch {
  readonly [checked]: true;
  /** null when it answers and has the fields that are needed. */
  examine(): Promise<Refusal | null>;
}

export function searchIn(system: LogSystem, named: NamedFields): Logs {
  const whole = wholeSearchIn(system, named);
  return { ...whole, ...searchWithoutRows(whole) };
}

function wholeSearchIn(system: LogSystem, named: NamedFields): Logs {
  const cache = new Map<string | undefined, Promise<Fields | Refusal>>();
  const ask = async (label: string | undefined): Promise<Fields | Refusal> => {
    const wanted = label === undefined ? named : { ...named, cluster: label };
    const names = await system.fieldNames(wanted);
    const found = isRefusal(names) ? names : fieldsAmong(system.title, new Set(names), wanted);
    if (isRefusal(found)) cache.delete(label);
    return found;
  };
  const fields = (label?: string): Promise<Fields | Refusal> => {
    const found = cache.get(label) ?? ask(label);
    cache.set(label, found);
    return found;
  };
  const within = async <T>(sought: LogSearchQuery, ask: (fields: Fields) => Promise<T>): Promise<T | Refusal> => {
    const wrong = checkQuery(sought);
    if (wrong !== null) return wrong;
    const found = await fields(sought.cluster?.label);
    return isRefusal(found) ? found : ask(found);
  };
  return {
    [checked]: true,
    async examine() {
      const isAsked = !cache.has(undefined);
      const found = await fields();
      if (isAsked || isRefusal(found)) return isRefusal(found) ? found : null;
      const asked = await system.lines(emptyLogQuery, found, 1);
      return isRefusal(asked) ? asked : null;
    },
    lines: (sought, max) => within(sought, (found) => checkedLines(system, { sought, fields: found }, max)),
    perMinute: (sought) => within(sought, (found) => checkedCounts(system, { sought, fields: found })),
    patterns: (sought, max) => within(sought, (found) => checkedPatterns(system, { sought, fields: found }, max)),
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

/** In most log systems an empty name means every line that has none. */
function checkQuery({ namespace, pods }: LogSearchQuery): Refusal | null {
  if ((namespace === null || /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(namespace)) && pods !== "") return null;
  return refuse(
    "bad-argument",
    `“${namespace}” is not the name of a namespace.`,
    "Name the namespace or the workload.",
  );
}

const worst = ["fatal", "critical", "crit", "panic", "alert", "emergency", "emerg"];
const levels = { error: ["error", "err", ...worst], warn: ["warn", "warning"], info: ["info", "notice"] } as const;

/** The spellings that programs use for this level and all more severe ones. */
export function levelKeywords(level: LogLevel): readonly string[] {
  const words = [...levels.error, ...(level === "error" ? [] : levels.warn), ...(level === "info" ? levels.info : [])];
  return words.flatMap((word) => [word, word.toUpperCase(), `${word[0]?.toUpperCase()}${word.slice(1)}`]);
}
