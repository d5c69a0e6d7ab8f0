// Answers the bot's `get` and `list` queries for an operator.
import type { JsonObject } from "../core/json/json.ts";
import { needsWork, type ServeContext } from "./advance.ts";
import { isName, type Place, type Row, type State } from "./protocol.ts";
import type { StoredResource } from "./resource-store.ts";

/** Well within the bot's deadline. */
const freshWithinMs = 4_000;

export interface AnswerContext extends ServeContext {
  /** Advances the resource's run, or joins the step that is in progress for it. Never rejects. */
  readonly move: (stored: StoredResource) => Promise<void>;
}

export async function answerQuery(query: JsonObject, context: AnswerContext): Promise<JsonObject> {
  const { workspace, name } = query;
  if (query.query === "get" && isName(workspace) && isName(name))
    return { state: await readState({ workspace, name }, context) };
  if (query.query === "list" && (workspace === null || isName(workspace)))
    return { resources: (await context.shelf.all(workspace)).flatMap(toRows) };
  return { error: "the query is not understood" };
}

/** For a run in progress, polls the platform first. */
async function readState(place: Place, { shelf, move, clock }: AnswerContext): Promise<State> {
  const stored = await shelf.read(place);
  if (!needsWork(stored)) return publicState(stored);
  const finished = new AbortController();
  const isFresh = await Promise.race([move(stored).then(() => true), clock.wait(freshWithinMs, finished.signal)]);
  finished.abort();
  const state = publicState(await shelf.read(place));
  return isFresh === true || state.doubt !== "" ? state : { ...state, doubt: "the platform has not answered yet" };
}

/** Leaves out `start`, so that the handle stays with the operator. */
const publicState = ({ start: _start, ...state }: StoredResource): State => state;

function toRows({ workspace, name, status, resource, run, doubt }: StoredResource): readonly Row[] {
  if (resource === null || run === null) return [];
  const runtime = doubt === "" ? run.runtime : "unknown";
  return [{ workspace, name, version: resource.version, owner: resource.owner, status, runtime }];
}
