// Runs an approved read, and saves its rows for its requester.

import type { RequestId } from "../../../core/ids.ts";
import { textAt } from "../../../core/json/json.ts";
import type { GoalOutcome } from "../../../core/ports/clusters.ts";
import type { EffectChange } from "../../../core/records/plan.ts";
import { isOver, type Request } from "../../../core/records/request.ts";
import type { SqlInput } from "../../../core/records/sql.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { type ReadEnd, type ReadOrder, readLockTimeoutMs } from "../../../core/sql/database-reads.ts";
import { shutdownReason } from "../../../dispatch/api/execution.ts";
import { type RedactedOutput, readSavedResult, storeOutput } from "../../../dispatch/api/output.ts";
import { checkNotStopped } from "../../../dispatch/api/policy.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { findApprovedDatabase } from "../approved-database.ts";
import { redactSqlOutput } from "../output/save.ts";
import { readSavedWarning } from "../saved-warning.ts";
import { showSavedRows } from "../undo/show.ts";
import { interrupted, notRun, readOutcome, readOutput } from "./result.ts";

/** The time that executions get at a shutdown. */
const graceMs = 5_000;
const saveAttempts = 5;
const saveRetryMs = 1_000;

interface ApprovedRead {
  readonly id: RequestId;
  readonly change: EffectChange;
  readonly signal: AbortSignal;
}

/** For a process that took the request over. */
export async function readEarlierOutcome(deps: Deps, id: RequestId, change: EffectChange): Promise<GoalOutcome> {
  const saved = await readSavedResult(deps, id);
  if (saved === null) return interrupted(change.input);
  const message = textAt(saved, "message");
  if (saved.kind !== "reached") return { kind: "failed", message };
  return { kind: "reached", message, facts: { hasWarning: readSavedWarning(saved) } };
}

export async function runApprovedRead(deps: Deps, { id, change, signal }: ApprovedRead): Promise<GoalOutcome> {
  const database = findApprovedDatabase(deps, change);
  if (isRefusal(database)) return notRun(database);
  const input = change.input as SqlInput;
  const { savedRows } = input;
  const mayBeScript = savedRows === undefined && /[;\\]/.test(input.text);
  const statements = mayBeScript ? await database.readStatements(input.text, { entry: database.entry }) : undefined;
  if (isRefusal(statements)) return notRun(statements);
  const limits = database.entry.limits.read;
  const over = new AbortController();
  const order: ReadOrder = {
    text: input.text,
    statements,
    reach: input,
    values: input.values ?? [],
    requestId: id,
    session: input,
    timeoutMs: input.timeoutMs,
    lockTimeoutMs: input.lockTimeoutMs ?? readLockTimeoutMs,
    maxRows: input.maxRows ?? limits.maxRows,
    maxBytes: Math.min(input.maxBytes ?? limits.maxBytes, limits.maxBytes),
    signal: withGraceAtShutdown(deps, signal, over.signal),
    checkBeforeSend: () => checkMayRead(deps, id),
  };
  if (savedRows !== undefined) {
    const shown = await showSavedRows(deps, database, { ref: savedRows, order }).finally(() => over.abort("over"));
    return isRefusal(shown) ? notRun(shown) : store(deps, { id, signal }, shown);
  }
  const end = await database.read(order).finally(() => over.abort("over"));
  if (isRefusal(end)) return order.signal.aborted ? interrupted(input) : notRun(end);
  return end.kind === "aborted" ? interrupted(input) : save(deps, { id, signal, order, input }, end);
}

/** Most reads end within the grace, and the next process then finds their result. */
function withGraceAtShutdown({ clock }: Deps, signal: AbortSignal, over: AbortSignal): AbortSignal {
  const stop = new AbortController();
  const onAbort = async (): Promise<void> => {
    if (signal.reason === shutdownReason) await clock.wait(graceMs, over);
    if (!over.aborted) stop.abort();
  };
  if (signal.aborted) void onAbort();
  else signal.addEventListener("abort", () => void onAbort(), { once: true, signal: over });
  return stop.signal;
}

async function checkMayRead(deps: Deps, id: RequestId): Promise<Refusal | null> {
  const request = await findOpenRequest(deps, id);
  if (request === null) return refuse("request-over", `${id} has ended.`, `See \`/ops request ${id}\``);
  return checkNotStopped(deps, request);
}

async function findOpenRequest({ store }: Deps, id: RequestId): Promise<Request | null> {
  const request = await store.requests.get(id);
  return request === null || isOver(request) ? null : request;
}

type Running = Pick<ApprovedRead, "id" | "signal"> & { readonly order: ReadOrder; readonly input: SqlInput };

async function save(deps: Deps, { id, signal, order, input }: Running, end: ReadEnd): Promise<GoalOutcome> {
  const original = { ...readOutput(end, order), asJson: input.asJson };
  const output = await redactSqlOutput(original, deps.ownSecretValues?.() ?? []);
  return store(deps, { id, signal }, { output, outcome: readOutcome(end, order, output.tables) });
}

type Result = { readonly output: RedactedOutput; readonly outcome: ReturnType<typeof readOutcome> };

async function store(deps: Deps, { id, signal }: Pick<Running, "id" | "signal">, result: Result): Promise<GoalOutcome> {
  const { output, outcome } = result;
  for (let attempt = 1; attempt <= saveAttempts; attempt += 1) {
    try {
      // Another replica may have cancelled it.
      const request = await findOpenRequest(deps, id);
      if (request !== null) await storeOutput(deps, request, { ...output, result: outcome, summary: outcome.message });
      return outcome;
    } catch (error) {
      deps.log.warn("the rows of a read were not saved", {
        request: id,
        error: error instanceof Error ? error : undefined,
      });
      await deps.clock.wait(saveRetryMs, signal);
    }
  }
  return {
    kind: "failed",
    message: "The result of the read could not be saved. Nothing was changed. Request it again.",
  };
}
