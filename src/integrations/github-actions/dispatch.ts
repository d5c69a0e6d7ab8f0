// Starts a GitHub workflow for an approved request.
// GitHub takes no commit and no idempotency key, so the bot checks before and after, and never retries.
import { type JsonObject, textAt } from "../../core/json/json.ts";
import type { GoalOutcome } from "../../core/ports/clusters.ts";
import type { Effect, EffectKey } from "../../core/ports/effects.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { parseAnswer } from "../system/answer-schema.ts";
import type { Repository } from "./client.ts";
import { shortSha, showCommand } from "./params.ts";
import { type Run, readRun, readRuns, resolveCommit } from "./runs.ts";
import * as schemas from "./schemas.ts";
import { watchRun } from "./watch.ts";

/** Each input has a key of its own in the change, and so a line of its own on the card. */
export const inputPrefix = "inputs.";

export function dispatchEffect(repo: Repository, input: JsonObject, key: EffectKey): Effect {
  const [workflow, ref, commit, marker] = [
    textAt(input, "workflow"),
    textAt(input, "ref"),
    textAt(input, "commit"),
    textAt(input, "marker"),
  ];
  const findMarked = async (): Promise<Run | undefined | Refusal> => {
    if (marker === "") return undefined;
    const runs = await readRuns(repo, workflow, { event: "workflow_dispatch", per_page: "100" });
    return isRefusal(runs) ? runs : runs.findLast(({ title }) => title.includes(key));
  };
  // Remember the id, because newer runs push the run off the list.
  let foundId: number | undefined;
  const find = async (startedId: string | undefined): Promise<Run | GoalOutcome | Refusal> => {
    const id = startedId ?? foundId;
    if (id === undefined && marker === "")
      return {
        kind: "aborted",
        message: `GitHub did not say which run it started. Look for it: \`/ops workflows ${workflow} --repo ${repo.name}\``,
      };
    const run = id === undefined ? await findMarked() : await readRun(repo, Number(id), 1);
    if (run === undefined) return repo.github.api.hasNo(`run with ${key} in its name`);
    if (isRefusal(run)) return run;
    foundId = run.id;
    return run.sha === commit ? run : cancelUnapprovedRun(repo, run, commit);
  };
  return {
    retry: "never",
    async readState() {
      const run = await findMarked();
      if (run !== undefined) return isRefusal(run) ? run : "done";
      // A moved branch does not show whether a call with a lost answer arrived, so `send` checks the branch.
      return "undone";
    },
    async send(deadlineMs) {
      const deadline = AbortSignal.timeout(deadlineMs);
      const head = await resolveCommit(repo, ref);
      if (head !== commit)
        return {
          kind: "refused",
          refusal: isRefusal(head)
            ? head
            : repo.github.api.message(`${ref} has moved from the approved ${shortSha(commit)} to ${shortSha(head)}`),
        };
      const inputEntries = Object.entries(input).filter(([name]) => name.startsWith(inputPrefix));
      const inputs = {
        ...Object.fromEntries(inputEntries.map(([name, value]) => [name.slice(inputPrefix.length), value])),
        ...(marker && { [marker]: key }),
      };
      const sent = await repo.post(
        `/actions/workflows/${workflow}/dispatches`,
        { ref, inputs, return_run_details: true },
        deadline,
      );
      if (sent.kind !== "done") return sent;
      // A server without `return_run_details` answers without a body.
      if (sent.status === 204) return { kind: "done", says: "Started." };

      const started = await parseAnswer(schemas.dispatched, sent.body);
      if (started.kind === "mismatch") return { kind: "unknown", says: `${repo.github.api.system}: ${started.why}` };
      const id = started.value.workflow_run_id;
      return { kind: "done", says: `Started run ${id}.`, createdId: String(id) };
    },
    follow: watchRun(repo, { find, wanted: "success" }),
  };
}

/** Cancels a run that started on another commit, because somebody pushed between the last check and the call. */
async function cancelUnapprovedRun(repo: Repository, run: Run, approved: string): Promise<GoalOutcome> {
  const isCancelled = run.isOver
    ? run.state === "cancelled"
    : (await repo.post(`/actions/runs/${run.id}/cancel`, {})).kind === "done";
  const outcome = isCancelled ? "The bot told GitHub to cancel it." : "The bot could not cancel it.";
  return {
    kind: "failed",
    message: `Run ${run.id} started on ${shortSha(run.sha)}, not on the approved ${shortSha(approved)}. ${outcome} Check it: \`/ops ${showCommand(repo.name, run.id)}\``,
  };
}
