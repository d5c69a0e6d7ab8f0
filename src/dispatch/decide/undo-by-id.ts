// Tells `undo REQUEST` from the verb `undo`, which is for Argo Rollouts and has its own rules in the policy.

import { parseRequestId, type RequestId } from "../../core/ids.ts";
import type { Request } from "../../core/records/request.ts";
import { sqlVerb } from "../../core/records/sql.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import type { ResolvedCommand } from "../handling.ts";
import { checkEverAllowed } from "./ever-allowed.ts";

type Sent = Pick<ResolvedCommand, "input" | "parsed" | "person">;

const verbsUndoneById = ["apply", sqlVerb];

const lastChangesHint = "Your last changes: `/ops help undo`";

/** The request of a private incident is found only in that incident's channel. */
export async function findRequestToUndo(
  { store }: Pick<Deps, "store">,
  id: RequestId,
  channelId: string,
): Promise<Request | null> {
  const request = await store.requests.get(id);
  const privateTo = (await store.incidents.privateIncidentsFor([id])).get(id);
  const isVisible = privateTo === undefined || privateTo === (await store.incidents.inChannel(channelId))?.id;
  return isVisible ? request : null;
}

/** Refuses an `undo` whose target is the id of no request. A request that is private elsewhere gets the same words. */
export async function checkRequestToUndo(deps: Deps, { input, parsed }: Sent): Promise<Refusal | null> {
  const { target = "" } = parsed.typed;
  const id = parsed.action.name === "undo" && /^r-/i.test(target) ? parseRequestId(target) : null;
  if (id === null || (await findRequestToUndo(deps, id, input.origin.channelId)) !== null) return null;
  return refuse("no-such-request", `The bot finds no request ${id}.`, `Check the id. ${lastChangesHint}`);
}

/** Whoever may undo requests, but no Rollout, has probably mistyped the former. The command stays refused. */
export async function explainDeniedUndo(deps: Deps, sent: Sent, denial: Refusal): Promise<Refusal> {
  const { parsed, person } = sent;
  if (parsed.action.name !== "undo" || denial.code !== "no-rule") return denial;
  const actions = verbsUndoneById.flatMap((verb) => deps.verbs.get(verb) ?? []);
  if (!actions.some((action) => checkEverAllowed(deps, action, person) === null)) return denial;

  const unknown = await checkRequestToUndo(deps, sent);
  if (unknown !== null) return unknown;

  return refuse(
    denial.code,
    "To undo a request, put its id right after “undo”. Anything else means an Argo Rollout, which no policy rule lets you undo.",
    `Ids look like r-4k7m2qx. ${lastChangesHint}`,
  );
}
