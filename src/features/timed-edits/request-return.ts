// Turns the return of a timed edit into a request of its own, which the executor runs like any other.

import { formatField } from "../../changes/history/timed-fields.ts";
import { newRequestId } from "../../core/ids.ts";
import type { Request } from "../../core/records/request.ts";
import type { TimedEdit } from "../../core/records/timed-edit.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { invokeAgain } from "../../dispatch/api/arguments.ts";
import { commandContextOfRequest } from "../../dispatch/api/execution.ts";
import { preparePlan } from "../../dispatch/api/plans.ts";
import { asApprovedReturn, decideNow } from "../../dispatch/api/policy.ts";
import { createDerivedRequest } from "../../dispatch/api/requests.ts";
import type { CommandDeps } from "../../dispatch/handling.ts";
import { lostValuesRefusal } from "./look.ts";
import { report } from "./record.ts";
import { findRequester } from "./requester.ts";

/** Returns null once the request is stored. It is made in the requester's name, and with their rights. */
export async function requestReturn(
  commandDeps: CommandDeps,
  edit: TimedEdit,
  change: Request,
): Promise<Refusal | null> {
  const { deps } = commandDeps;
  if (edit.isUnreadable === true) return lostValuesRefusal();
  const { verb } = edit.invocation;
  const action = deps.verbs.get(verb);
  if (action === undefined) return refuse("no-such-verb", `The command “${verb}” no longer exists.`, "");
  const person = await findRequester(deps, change);
  if (isRefusal(person)) return person;
  const ports = commandDeps.portsFor(person, action);
  const [now, requestId] = [deps.clock.now(), newRequestId(deps.random)];
  const commandContext = { ...commandContextOfRequest(change, person), requestedAt: now, requestId, returns: edit.id };
  const { digestKey } = change;
  const planWith = async (args: TimedEdit["typedArgs"]) => {
    const invoked = await invokeAgain(ports.clusters, action, { verb, args });
    if (isRefusal(invoked)) return invoked;
    const plan = await preparePlan(deps, ports, { ...invoked, commandContext, digestKey });
    return isRefusal(plan) ? plan : { invoked, plan };
  };
  const { target = "" } = edit.invocation.args;
  const first = await planWith(edit.invocation.args);
  // The undo's command may name a revision that the cluster has dropped since.
  const isOutdated = isRefusal(first) && first.code === "no-such-revision";
  const planned = isOutdated ? await planWith({ ...edit.typedArgs, target }) : first;
  if (isRefusal(planned)) return planned;
  const { invoked, plan } = planned;
  const { returns } = plan;
  if (returns === undefined) throw new Error(`the plan for ${edit.id} is no return`);
  const created = await createDerivedRequest(deps, change, {
    invoked,
    plan,
    commandContext,
    digestKey,
    decide: async (question) => asApprovedReturn(deps.policy(), returns, await decideNow(deps, question)),
    deliveryKey: `return:${requestId}`,
    // The record and the request are stored together, so two replicas or a crash can't request it twice.
    admits: async (tx) => {
      const stored = await tx.timedEdits.get(edit.id);
      if (stored === null || stored.returnedBy !== undefined)
        return refuse("request-over", "It is requested already.", "");
      await tx.timedEdits.put({ ...stored, returnedBy: requestId });
      const names = stored.fields.map(formatField).filter((name) => !returns.leftAlone.includes(name));
      const message = `The time is over. The bot returns ${names.join(", ")} by ${requestId}.`;
      await report(deps, tx, stored, { code: "undo.intended", message });
      return null;
    },
  });
  return isRefusal(created) ? created : null;
}
