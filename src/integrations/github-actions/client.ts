// GitHub API client for one of the configured repositories.
import { type Json, listAt } from "../../core/json/json.ts";
import type { Gate } from "../../core/ports/pipelines.ts";
import { isRefusal, type Refusal, refuse, withWrongValue } from "../../core/refusal.ts";
import type { JsonAnswer, JsonApi, JsonRequest } from "../https/json.ts";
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
  read(path: string, what: string, query?: Query): Promise<Json | Refusal>;
  /** Returns the list under `key`, from all pages. */
  list(path: string, key: string, query?: Query): Promise<readonly Json[] | Refusal>;
  /** Never retries. */
  post(path: string, body: Json, signal?: AbortSignal): Promise<PostResult>;
}

type PostResult = { readonly kind: "done"; readonly body: Json } | Exclude<JsonAnswer, { kind: "answer" }>;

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
  const read: Repository["read"] = async (path, what, query = {}) => {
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
    read,
    async list(path, key, query) {
      const all: Json[] = [];
      for (let page = 1; page <= maxPages && all.length === (page - 1) * perPage; page += 1) {
        const found = await read(path, key.replace("_", " "), { ...query, per_page: `${perPage}`, page: `${page}` });
        if (isRefusal(found)) return found;
        all.push(...listAt(found, key));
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
        : { kind: "done", body: answer.body };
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
