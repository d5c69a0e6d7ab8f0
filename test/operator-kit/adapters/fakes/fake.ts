// Shared parts of the four fake platforms: runs that a test advances, and tokens that expire.
import { isJsonObject, type JsonObject } from "../../../../src/core/json/json.ts";
import type { ApiAnswer, ApiCall } from "../../../support/tls-api.ts";

/** `half-done`: the platform says success, though a part has failed. */
export type Phase = "queued" | "running" | "succeeded" | "half-done" | "failed" | "cancelling" | "cancelled";

export interface Run {
  readonly id: string;
  readonly at: number;
  /** The body and the query of the call that started it. */
  readonly asked: JsonObject;
  phase: Phase;
  /** The platform's words for a failure. */
  error: string;
}

export interface FakePlatform {
  readonly runs: Run[];
  /** The access tokens that it has issued. */
  readonly tokens?: Map<string, number>;
  answer(call: ApiCall): ApiAnswer;
}

/** With characters that JSON and forms write in their own way. */
export const secret = "s3cr3t/of+the~operator=";
export const hour = 3_600_000;

export const bodyOf = (call: ApiCall): JsonObject => (isJsonObject(call.body) ? call.body : {});
export const bearerOf = (call: ApiCall) => String(call.headers.authorization).replace("Bearer ", "");
export const isActive = (run: Run) => ["queued", "running", "cancelling"].includes(run.phase);
export const guidOf = (number: number) => `01b2c3d4-0000-4f4f-8000-${String(number).padStart(12, "0")}`;
export const ok = (body: unknown): ApiAnswer => ({ status: 200, body });

export function addRun(runs: Run[], id: string, at: number, asked: JsonObject): Run {
  const run: Run = { id, at, asked, phase: "queued", error: "" };
  runs.push(run);
  return run;
}

export function issueToken(tokens: Map<string, number>, now: number): ApiAnswer {
  const token = `issued-token-${now}-${crypto.randomUUID()}`;
  tokens.set(token, now + hour);
  return ok({ token_type: "Bearer", expires_in: hour / 1_000, access_token: token });
}

/** A hundred a page. */
export function pageOf<T>(all: readonly T[], token: string | null): { items: T[]; next: string | undefined } {
  const from = Number(token ?? 0);
  return { items: all.slice(from, from + 100), next: all.length > from + 100 ? `${from + 100}` : undefined };
}
