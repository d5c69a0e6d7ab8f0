// Calls GitHub's GraphQL API, which alone has the merge queue, and shows a classic rule to those who are no admins.

import { at, type JsonObject } from "../../core/json/json.ts";
import type { HostAnswer } from "../../core/ports/git.ts";
import { oneLine } from "../../core/text/one-line.ts";
import { notUnderstood, type Parsed, parseAnswer, type Schema, type Zod } from "../system/answer-schema.ts";
import { Calls, type Connection, Refused } from "../system/git/calls.ts";

interface Answer<T> {
  readonly repository: T | null;
  /** Why this field of the repository has no value that counts, or null. */
  failure(field: string): string | null;
}

/** Which fields an error has depends on its cause. */
const errorList = (z: Zod) =>
  z.optional(
    z.array(
      z.object({
        message: z.optional(z.string()),
        type: z.optional(z.string()),
        path: z.nullish(z.array(z.unknown())),
        extensions: z.nullish(z.object({ code: z.optional(z.unknown()), fieldName: z.optional(z.unknown()) })),
      }),
    ),
  );
type GraphqlError = NonNullable<Parsed<typeof errorList>>[number];

const payload = (z: Zod) => z.object({});

const messageOf = ({ message }: GraphqlError, maxLength: number): string =>
  message ? oneLine(message, maxLength) : notUnderstood;

/** A field that fails is null, as one that is empty. Only the errors tell the two apart. */
function findFailure(repository: unknown, errors: readonly GraphqlError[], field: string): string | null {
  const isUndefined = ({ extensions }: GraphqlError) =>
    extensions?.code === "undefinedField" && extensions.fieldName === field;
  if (errors.some(isUndefined)) return null;

  const error = errors.find(({ path }) => repository === null || (path?.[1] ?? field) === field);
  return error === undefined ? null : messageOf(error, 200);
}

export class Graphql {
  readonly #calls: Calls;

  constructor(connection: Connection) {
    // GitHub Enterprise Server has /api/graphql beside /api/v3.
    this.#calls = new Calls(connection, /\/api\/v3\/?$/.test(connection.api.base.pathname) ? "/.." : "");
  }

  /** Returns the query's `repository`, or null if the server refuses the query. */
  async find<T>(schema: Schema<T>, query: string, variables: JsonObject): Promise<T | null> {
    return (await this.ask(schema, query, variables)).repository;
  }

  /** The query gets `$owner` and `$name`. A server without GraphQL, or without one of the fields, gives no failure. */
  async ask<T>(schema: Schema<T>, query: string, variables: JsonObject): Promise<Answer<T>> {
    const [owner = "", name = ""] = this.#calls.name.split("/");
    const body = { query, variables: { owner, name, ...variables } };
    const answer = await this.#calls.send({ method: "POST", path: "/graphql", body, isRead: true });
    if (answer.kind === "refused" && answer.refusal.code === "target-unreachable") throw new Refused(answer.refusal);
    if (answer.status === 404) return { repository: null, failure: () => null };
    if (answer.kind !== "answer")
      return { repository: null, failure: () => (answer.kind === "refused" ? answer.refusal.message : notUnderstood) };

    const errors = (await this.#calls.parse(errorList, answer.body, ["errors"])) ?? [];
    if (errors.some(({ type }) => type?.startsWith("RATE_LIMIT")))
      throw new Refused(this.#calls.api.unreachable("it is asked too often"));

    // Only an error excuses an answer without data.
    const hasFailed = errors.length > 0 && !at(answer.body, "data", "repository");
    const repository = hasFailed ? null : await this.#calls.parse(schema, answer.body, ["data", "repository"]);
    return { repository, failure: (field) => findFailure(repository, errors, field) };
  }

  /** The mutation names its payload `result`. GitHub reports its errors with the status 200. */
  async mutate(query: string, input: JsonObject): Promise<HostAnswer<null>> {
    const body = { query, variables: { input } };
    const answer = await this.#calls.write({ method: "POST", path: "/graphql", body });
    if (answer.kind !== "done") return answer;

    const errors = await parseAnswer(errorList, answer.value, ["errors"]);
    if (errors.kind === "mismatch") return this.#calls.unknown(errors.why);
    const error = errors.value?.[0];
    if (error !== undefined) return this.#outcomeOf(error);

    const result = await parseAnswer(payload, answer.value, ["data", "result"]);
    return result.kind === "parsed" ? { kind: "done", value: null } : this.#calls.unknown(result.why);
  }

  /** An error without a type is a time-out or a fault of the server, which may have done the work. */
  #outcomeOf(error: GraphqlError): HostAnswer<never> {
    const message = messageOf(error, 300);
    const isRefused = ["UNPROCESSABLE", "FORBIDDEN", "NOT_FOUND", "RATE_LIMITED"].some((type) => type === error.type);
    return isRefused ? { kind: "refused", refusal: this.#calls.api.message(message) } : this.#calls.unknown(message);
  }
}

/** The two APIs of one repository. */
export interface Github {
  readonly calls: Calls;
  readonly graphql: Graphql;
}
