// Plays a client's calls on a fake once, and then again from the recording, each time with one field of an answer removed.
import assert from "node:assert/strict";
import type { FakeSystem, FakeSystemAnswer } from "../../../demo/fakes/system/fake.ts";
import { isJsonObject, type Json, mapValues, textAt } from "../../../src/core/json/json.ts";
import { type JsonAnswer, JsonApi, type JsonRequest } from "../../../src/integrations/https/json.ts";

interface Exchange {
  /** Tells the calls of a step apart. */
  readonly key: string;
  readonly route: string;
  readonly isWrite: boolean;
  readonly status: number;
  readonly body: Json;
}

/** Route → its fields, with spaces between them. The items of a list have no index. */
type Fields = Readonly<Record<string, string>>;

export interface Findings {
  /** Without one of these, the result is an error that names it. */
  readonly named: Fields;
  /** Without one of these, the result is another one. Without any other field, it is the same. */
  readonly unnamed: Fields;
}

/** These writes change nothing that others see. */
const storesObject = /^POST \/git\/(blobs|trees|commits)$/;

/** A client without a socket, which keeps a thousand replays cheap. */
export class ReplayApi extends JsonApi {
  /** The ends of paths for which the fake has no answer, or a poorer one. */
  extra: Readonly<Record<string, Json>> = {};
  readonly #fake: FakeSystem<unknown>["answer"];
  readonly #home: string;
  readonly #named = new Map<string, Set<string>>();
  readonly #unnamed = new Map<string, Set<string>>();
  #answer: (request: JsonRequest) => Exchange = (request) => this.#ask(request);

  /** `home` is the start of the paths, which the routes leave out. */
  constructor(fake: Pick<FakeSystem<unknown>, "answer">, home: string) {
    super({ system: "Host", base: "https://host.example", headers: {}, privateAddresses: false });
    this.#fake = fake.answer;
    this.#home = home;
  }

  override async send(request: JsonRequest): Promise<JsonAnswer> {
    const { status, body } = this.#answer(request);
    assert.ok(status < 300 || status === 404, `${request.path} gives ${status}`);
    return { kind: "answer", status, body, text: "" };
  }

  override withToken(): JsonApi {
    return this;
  }

  /** Runs the step on the fake, and replays it without each field of each answer. */
  async play<T>(step: () => Promise<T>): Promise<T> {
    const recording: Exchange[] = [];
    this.#answer = (request) => {
      const exchange = this.#ask(request);
      recording.push(exchange);
      return exchange;
    };
    const whole = await step();
    assert.doesNotMatch(JSON.stringify(whole) ?? "", /not understood/);

    for (const [route, exchanges] of Map.groupBy(recording, (exchange) => exchange.route))
      for (const field of new Set(exchanges.flatMap(({ body }) => fieldsOf(body))))
        await this.#replay(step, { recording, whole, route, field });
    return whole;
  }

  findings(): Findings {
    return { named: toFields(this.#named), unnamed: toFields(this.#unnamed) };
  }

  async #replay(step: () => Promise<unknown>, { recording, whole, route, field }: Removal): Promise<void> {
    const left = [...recording];
    this.#answer = (request) => {
      const call = this.#describe(request);
      const index = left.findIndex(({ key }) => key === call.key);
      assert.ok(index >= 0 || !call.isWrite, `without ${field} in ${route}, there is one more ${call.route}`);
      const [exchange = { ...call, status: 404, body: null }] = index < 0 ? [] : left.splice(index, 1);
      return exchange.route === route ? { ...exchange, body: without(exchange.body, field.split(".")) } : exchange;
    };
    const result = await step();
    const text = JSON.stringify(result) ?? "";
    if (text === (JSON.stringify(whole) ?? "")) return;

    const isNamed = text.replaceAll(/(?<= )\[\d+\]\.|\[\d+\]/g, "").includes(`(the field ${field} is missing)`);
    if (recording.some((exchange) => exchange.route === route && exchange.isWrite) && !storesObject.test(route)) {
      const outcome = isNamed ? /^\{"kind":"unknown"/ : /^\{"kind":"done"|^"unknown"/;
      assert.match(text, outcome, `without ${field} in ${route}`);
    }

    const found = isNamed ? this.#named : this.#unnamed;
    found.set(route, (found.get(route) ?? new Set<string>()).add(field));
  }

  #describe({ method, path, query, body, isRead }: JsonRequest): Pick<Exchange, "key" | "route" | "isWrite"> {
    const operation = /^\w+ (\w+)/.exec(textAt(body, "query"))?.[1];
    const general = decodeURIComponent(path)
      .replace(this.#home, "")
      .replaceAll(/\b([0-9a-f]{40}|\d+)\b/g, "ID")
      .replace(/(branches|heads|ref\/tags|files)\/.+/, "$1/NAME");
    const route = operation ?? `${method} ${general || "/"}`;
    return { key: JSON.stringify([route, path, query]), route, isWrite: !(isRead ?? method === "GET") };
  }

  #ask(request: JsonRequest): Exchange {
    const { method, body } = request;
    const path = decodeURIComponent(request.path.replace(/\?.*/, ""));
    const query = new URLSearchParams(request.query as Record<string, string>);
    const [, extra] = Object.entries(this.extra).find(([end]) => path.endsWith(end)) ?? [];
    const headers = { "user-agent": "test", host: "host.example" };
    const answer: FakeSystemAnswer =
      extra === undefined ? this.#fake({ method, path, query, headers, body }) : { status: 200, body: extra };
    const sent = answer.status === 404 ? null : (JSON.parse(JSON.stringify(answer.body ?? null)) as Json);
    return { ...this.#describe(request), status: answer.status, body: sent };
  }
}

interface Removal {
  readonly recording: readonly Exchange[];
  /** The step's result with nothing removed. */
  readonly whole: unknown;
  readonly route: string;
  readonly field: string;
}

function fieldsOf(value: Json): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(fieldsOf);
  if (!isJsonObject(value)) return [];
  return Object.entries(value).flatMap(([key, inner]) => [key, ...fieldsOf(inner).map((field) => `${key}.${field}`)]);
}

function without(value: Json, path: readonly string[]): Json {
  if (Array.isArray(value)) return value.map((item) => without(item, path));
  if (!isJsonObject(value)) return value;

  const [first, ...rest] = path;
  if (rest.length === 0) return Object.fromEntries(Object.entries(value).filter(([key]) => key !== first));
  return mapValues(value, (inner, key) => (key === first ? without(inner, rest) : inner));
}

/** An object is left out if one of its fields is listed. */
function toFields(found: ReadonlyMap<string, ReadonlySet<string>>): Fields {
  const innermost = (fields: readonly string[]) =>
    fields.filter((field) => !fields.some((other) => other.startsWith(`${field}.`)));
  return Object.fromEntries(
    [...found].map(([route, fields]) => [
      route,
      innermost([...fields])
        .sort()
        .join(" "),
    ]),
  );
}
