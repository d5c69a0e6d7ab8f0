// Calls the Prometheus HTTP API, and returns the data or turns the error into a refusal.

import { examplePart } from "../../core/hint.ts";
import { at, isJsonObject, type Json, listAt, textAt } from "../../core/json/json.ts";
import { type Refusal, refuse, withCause } from "../../core/refusal.ts";
import { redactLog } from "../../core/secrets/secrets.ts";
import type { JsonApi, JsonRequest } from "../https/json.ts";

export interface ApiResult {
  readonly data: Json;
  /** The server's own warnings, such as a storage that did not answer. */
  readonly warnings: readonly string[];
}

const maxQuotedLength = 40;

export interface CallOptions {
  readonly query: NonNullable<JsonRequest["query"]>;
  readonly headers: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number;
}

export async function callPrometheus(
  api: JsonApi,
  path: string,
  { signal, ...request }: CallOptions,
): Promise<ApiResult | Refusal> {
  const { query } = request;
  const withSignal = signal === undefined ? {} : { signal };
  const answer = await api.send({ method: "GET", ...request, path: `/api/v1/${path}`, ...withSignal });
  // 400: the query can't be read. 422: it can't be carried out.
  if (answer.kind === "refused" && (answer.status === 400 || answer.status === 422) && typeof query.query === "string")
    return badQueryRefusal(api, query.query, answer.says);
  if (answer.kind === "refused")
    return answer.refusal.cause === "answer-too-large" ? tooLargeRefusal(api) : answer.refusal;
  if (answer.kind === "answer" && answer.status === 404) return api.lacksApi(`it has no /api/v1/${path}`);
  const data = answer.kind === "unknown" ? undefined : at(answer.body, "data");
  if (answer.kind === "unknown" || data === undefined || textAt(answer.body, "status") !== "success")
    return api.notUnderstood();
  // VictoriaMetrics sets this when a part of its storage is unavailable.
  const isPartial = isJsonObject(answer.body) && answer.body.isPartial === true;
  const warnings = listAt(answer.body, "warnings").map(String).map(redactLog);
  return { data, warnings: isPartial ? [...warnings, "a part of its storage did not answer"] : warnings };
}

/** Quotes the server's error, and the part of the query that it names as line:column. */
function badQueryRefusal(api: JsonApi, query: string, message = ""): Refusal {
  const why = message.replace(/^invalid parameter "query": /, "");
  const column = /^1:(\d+): /.exec(why)?.[1];
  const from = Math.max(0, Number(column ?? 1) - 1);
  const excerpt = query.length > from ? `, here: ${query.slice(from, from + maxQuotedLength)}` : ", which is its end.";
  const hasTooManyPoints = /points per timeseries|too many points/i.test(why);
  return refuse(
    "bad-argument",
    `${api.system} can't answer this query: ${why || "it gives no reason"}.`,
    hasTooManyPoints
      ? ["Give a longer --step or a shorter --since.", examplePart("metrics up --since 1h --step 1m")]
      : column === undefined
        ? "Correct the query and type it again."
        : `See character ${column} of the query${excerpt}`,
  );
}

export const isResultTooLarge = ({ cause }: Refusal): boolean => cause === "answer-too-large";

function tooLargeRefusal(api: JsonApi): Refusal {
  return withCause(
    "answer-too-large",
    refuse("bad-argument", `${api.system} has more for it than can be shown.`, [
      "Name labels, use sum(…) by (…), or give a longer --step.",
      examplePart("metrics sum(up) by (job) --since 1h --step 5m"),
    ]),
  );
}
