// GitHub API client for one of the configured repositories.
import type { Json } from "../../core/json/json.ts";
import type { Gate } from "../../core/ports/pipelines.ts";
import { isRefusal, type Refusal, refuse, withWrongValue } from "../../core/refusal.ts";
import type { JsonAnswer, JsonApi, JsonRequest } from "../https/json.ts";
import { parseOrRefuse, type Schema } from "../system/answer-schema.ts";
import type { Credential } from "../system/github-app.ts";
import type { Settings } from "./settings.ts";

export interface GitHub extends Settings, Pick<Gate, "isSigned"> {
  readonly api: JsonApi;
  readonly credential: Credential;
}

type Query = Readonly<Record<string, string>>;

export interface Repository {
  readonly name: string;
  readonly github: GitHub;
  /** Refuses a 404 with `no-such-target`, and names `what` in it. */
  read<T>(schema: Schema<T>, path: string, what: string, query?: Query): Promise<T | Refusal>;
  /** Returns the list under `key`, from all pages. */
  list<T>(schema: Schema<readonly T[]>, path: string, key: string, query?: Query): Promise<readonly T[] | Refusal>;
  /** Never retries. */
  post(path: string, body: Json, signal?: AbortSignal): Promise<PostResult>;
}

type PostResult =
  { readonly kind: "done"; readonly status: number; readonly body: Json } | Exclude<JsonAnswer, { kind: "answer" }>;

/** GitHub lists 100 a page, and 1,000 runs for a filter. */
const perPage = 100;
const maxPages = 10;

export const isSameName = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase();

export function chooseRepository(github: GitHub, requested: string | undefined): Repository | Refusal {
  const { repositories } = github;
  const [name, other] = repositories.filter(
    (repository) => requested === undefined || isSameName(repository, requested),
  );
  const hint = `Add --repo with one of ${repositories.join(", ")}.`;
  if (name === undefined)
    return withWrongValue(
      requested,
      refuse("no-such-target", `The repository “${requested}” is not configured.`, hint),
    );
  return other === undefined
    ? repositoryClient(github, name)
    : refuse("ambiguous-target", "Several repositories are configured.", hint);
}

export function repositoryClient(github: GitHub, name: string): Repository {
  const { api } = github;
  const get = async (path: string, what: string, query: Query = {}): Promise<Json | Refusal> => {
    const answer = await send(github, { method: "GET", path: `/repos/${name}${path}`, query });
    if (answer.kind === "refused") return answer.refusal;
    if (answer.status === 404)
      return refuse(
        "no-such-target",
        `${api.system} shows no ${what} in ${name}.`,
        `Recent runs: \`/ops workflows --repo ${name}\``,
      );
    return (answer.kind === "answer" ? answer.body : null) ?? api.notUnderstood();
  };
  return {
    name,
    github,
    async read(schema, path, what, query) {
      const body = await get(path, what, query);
      return isRefusal(body) ? body : parseOrRefuse(api, schema, body);
    },
    async list<T>(schema: Schema<readonly T[]>, path: string, key: string, query?: Query) {
      const all: T[] = [];
      for (let page = 1; page <= maxPages && all.length === (page - 1) * perPage; page += 1) {
        const body = await get(path, key.replace("_", " "), { ...query, per_page: `${perPage}`, page: `${page}` });
        const items = isRefusal(body) ? body : await parseOrRefuse(api, schema, body, [key]);
        if (isRefusal(items)) return items;
        all.push(...items);
      }
      return all;
    },
    async post(path, body, signal) {
      const answer = await send(github, {
        method: "POST",
        path: `/repos/${name}${path}`,
        body,
        ...(signal && { signal }),
      });
      if (answer.kind !== "answer") return answer;
      const why = "it answered 404";
      return answer.status === 404
        ? { kind: "refused", refusal: api.message(why), why }
        : { kind: "done", status: answer.status, body: answer.body };
    },
  };
}

async function send({ credential, api }: GitHub, request: JsonRequest): Promise<JsonAnswer> {
  const client = await credential.client();
  if (isRefusal(client)) return { kind: "refused", refusal: client, why: client.message };
  const answer = await client.send(request);
  if (answer.status === 401) credential.forget?.();
  if (answer.kind !== "refused" || answer.status !== 403) return answer;
  // The hourly limit is a 403 without Retry-After, and so is a run that is too old to run again.
  if (/^API rate limit/i.test(answer.says ?? ""))
    return { ...answer, refusal: api.unreachable("the bot has used up its calls for this hour") };
  return answer.refusal.code === "target-refuses" && answer.says
    ? { ...answer, refusal: api.message(`${answer.why} (${answer.says})`) }
    : answer;
}
