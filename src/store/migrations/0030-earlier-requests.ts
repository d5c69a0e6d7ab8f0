// Reads a request as 0.4.0 and earlier stored it: in the clear, apart from some values of the plans that they called sensitive.
import type { Json } from "../../core/json/json.ts";
import type { RedactedChange } from "../../core/records/object-change.ts";
import type { EffectChange, Invocation, PlannedChange, Undo } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import { decrypt } from "../encryption.ts";
import { type Learned, withLearned } from "../learned.ts";
import { fromStoredPlan, type StoredPlan } from "../stored-plan.ts";
import type { SqlValue } from "../worker-messages.ts";

interface EarlierRequest extends Omit<Request, "plan"> {
  readonly plan: StoredPlan & { readonly sensitive?: boolean };
}

interface ObjectValues extends RedactedChange {
  readonly body: Json;
  readonly shown?: RedactedChange;
}

type ChangeValues = ObjectValues | Pick<EffectChange, "input" | "before" | "unshown"> | null;

interface EarlierSecret {
  readonly invocation: Invocation;
  readonly undo: Undo;
  readonly followUp: Invocation | null;
  /** One for each change of the plan, in order. */
  readonly changes: readonly ChangeValues[];
  readonly learned?: Learned;
}

export function readEarlierRequest(body: unknown, secret: SqlValue | undefined, key: Uint8Array): Request {
  const stored = body as EarlierRequest;
  const { sensitive, ...storedPlan } = stored.plan;
  const plan = fromStoredPlan(storedPlan);

  const text = typeof secret === "string" ? decrypt(stored.id, secret, key) : null;
  if (text === null) {
    const request: Request = { ...stored, plan: sensitive === true ? { ...plan, isRedacted: true } : plan };
    return typeof secret === "string" ? { ...request, isUnreadable: true } : request;
  }

  const { invocation, undo, followUp, changes: values, learned } = JSON.parse(text) as EarlierSecret;
  const changes = plan.changes.map((change, index) => withValues(change, values[index] ?? null));
  return withLearned({ ...stored, invocation, plan: { ...plan, undo, followUp, changes } }, learned);
}

function withValues(change: PlannedChange, values: ChangeValues): PlannedChange {
  if (values === null) return change;
  if (change.kind === "effect" && "input" in values) return { ...change, ...values };
  if (change.kind !== "object" || !("body" in values)) return change;

  const { body, ...sides } = values;
  return { ...change, ...sides, call: { ...change.call, body } };
}
