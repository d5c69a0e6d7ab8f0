// Calls GitHub's GraphQL API, which alone has the merge queue, and shows a classic rule to those who are no admins.

import { at, type Json, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import type { HostAnswer } from "../../core/ports/git.ts";
import { oneLine } from "../../core/text/one-line.ts";
import { Calls, type Connection, Refused } from "../system/git/calls.ts";

interface Answer {
  readonly repository: Json | null;
  /** Why this field of the repository has no value that counts, or null. */
  failure(field: string): string | null;
}

const notUnderstood = "its answer is not understood";

/** A field that fails is null, as one that is empty. Only the errors tell the two apart. */
function findFailure(repository: Json | null, errors: readonly Json[], field: string): string | null {
  const isUndefined = (error: Json) =>
    at(error, "extensions", "code") === "undefinedField" && at(error, "extensions", "fieldName") === field;
  if (errors.some(isUndefined)) return null;
  const error = errors.find((one) => repository === null || (at(one, "path", 1) ?? field) === field);
  if (error === undefined && at(repository, field) !== undefined) return null;
  return oneLine(textAt(error, "message"), 200) || notUnderstood;
}

export class Graphql {
  readonly #calls: Calls;

  constructor(connection: Connection) {
    // GitHub Enterprise Server has /api/graphql beside /api/v3.
    this.#calls = new Calls(connection, /\/api\/v3\/?$/.test(connection.api.base.pathname) ? "/.." : "");
  }

  /** Returns the query's `repository`, or null if the server refuses the query. */
  async find(query: string, variables: JsonObject): Promise<Json | null> {
    return (await this.ask(query, variables)).repository;
  }

  /** The query gets `$owner` and `$name`. A server without GraphQL, or without one of the fields, gives no failure. */
  async ask(query: string, variables: JsonObject): Promise<Answer> {
    const [owner = "", name = ""] = this.#calls.name.split("/");
    const body = { query, variables: { owner, name, ...variables } };
    const answer = await this.#calls.send({ method: "POST", path: "/graphql", body, isRead: true });
    if (answer.kind === "refused" && answer.refusal.code === "target-unreachable") throw new Refused(answer.refusal);
    if (answer.status === 404) return { repository: null, failure: () => null };
    if (answer.kind !== "answer")
      return { repository: null, failure: () => (answer.kind === "refused" ? answer.refusal.message : notUnderstood) };
    const errors = listAt(answer.body, "errors");
    if (errors.some((error) => /^RATE_LIMIT/.test(textAt(error, "type"))))
      throw new Refused(this.#calls.api.unreachable("it is asked too often"));
    const repository = at(answer.body, "data", "repository") ?? null;
    return { repository, failure: (field) => findFailure(repository, errors, field) };
  }

  /** The mutation names its payload `result`. GitHub reports its errors with the status 200. */
  async mutate(query: string, input: JsonObject): Promise<HostAnswer<null>> {
    const { api } = this.#calls;
    const body = { query, variables: { input } };
    const answer = await this.#calls.write({ method: "POST", path: "/graphql", body, value: (all) => all });
    if (answer.kind !== "done") return answer;
    const error = at(answer.value, "errors", 0);
    if (error === undefined && at(answer.value, "data", "result")) return { kind: "done", value: null };
    const message = oneLine(textAt(error, "message"), 300) || notUnderstood;
    // An error without a type is a time-out or a fault of the server, which may have done the work.
    return ["UNPROCESSABLE", "FORBIDDEN", "NOT_FOUND", "RATE_LIMITED"].includes(textAt(error, "type"))
      ? { kind: "refused", refusal: api.message(message) }
      : { kind: "unknown", message: `${api.system}: ${message}` };
  }
}

/** The two APIs of one repository. */
export interface Github {
  readonly calls: Calls;
  readonly graphql: Graphql;
}
