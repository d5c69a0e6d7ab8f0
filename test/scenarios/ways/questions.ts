// Builds the policy's questions from stored requests, as the bot does at execution and at the merge.
import assert from "node:assert/strict";
import { verbs } from "../../../src/commands/index.ts";
import { parseRequestId } from "../../../src/core/ids.ts";
import type { Question } from "../../../src/core/policy/policy.ts";
import type { Clusters } from "../../../src/core/ports/clusters.ts";
import { noEffects } from "../../../src/core/ports/effects.ts";
import type { Store } from "../../../src/core/ports/store.ts";
import type { Request } from "../../../src/core/records/request.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { buildQuestion } from "../../../src/dispatch/plan/question.ts";
import { makePerson } from "../../approvals/make.ts";

export const person = makePerson("ana", ["engineers"]);

export interface Requested {
  readonly command: string;
  readonly id: string;
}

export interface Planned extends Requested {
  readonly request: Request;
  readonly question: Question;
}

export type Way<T = Planned> = T & {
  /** The direct commands for what was asked. */
  readonly asked: readonly T[];
  /** Those for its steps, its undo and its side effects. No exception holds for them. */
  readonly besides: readonly T[];
};

/** Each cluster has the name of its environment. */
const clusters = { get: (name: string) => ({ info: { environment: name } }) } as unknown as Clusters;
const deps = { clusters, people: { person: async () => person }, effects: noEffects };

async function read(store: Store, { command, id }: Requested): Promise<Planned> {
  const known = parseRequestId(id);
  const request = known === null ? null : await store.requests.get(known);
  const action = verbs.get(request?.invocation.verb ?? "");
  assert.ok(request && action, command);
  const asked = { person, now: request.createdAt, dryRun: false };
  const question = await buildQuestion(deps, { action, invocation: request.invocation }, request.plan, asked);
  assert.ok(!isRefusal(question), command);
  return { command, id, request, question };
}

export async function readWay(store: Store, way: Way<Requested>): Promise<Way> {
  const all = (some: readonly Requested[]) => Promise.all(some.map((one) => read(store, one)));
  return { ...(await read(store, way)), asked: await all(way.asked), besides: await all(way.besides) };
}
