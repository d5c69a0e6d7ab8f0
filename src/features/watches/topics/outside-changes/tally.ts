// Sums up the outside changes of one object over a short period, and renders them for the channel and the audit log.
import { textAt } from "../../../../core/json/json.ts";
import { bold, code, type Message, message, type Piece, type Text, time } from "../../../../core/messages/message.ts";
import type { ChangedObject } from "../../../../core/ports/recent-changes.ts";
import type { AuditEvent } from "../../../../core/records/audit.ts";
import { redactJson } from "../../../../core/secrets/secrets.ts";
import { oneLine } from "../../../../core/text/one-line.ts";
import { visible } from "../../../../core/text/visible.ts";
import type { Write } from "./is-outside.ts";

/** The data that a notice stores. */
export type Tally = { readonly [K in keyof ChangedObject]: string } & {
  readonly what: string;
  readonly times: number;
  readonly firstAt: number;
  readonly lastAt: number;
  readonly fields: readonly string[];
  readonly hasMoreFields: boolean;
  readonly isExact: boolean;
  /** "" stands for a write that has no field manager. */
  readonly managers: readonly string[];
  /** The replica count is the only value that is shown. */
  readonly replicas: { readonly from: string; readonly to: string } | null;
  /** The last write's version, to recognise a new write after a restart. */
  readonly version: number;
  readonly writtenAt: number;
  /** Names the last write that brought something new. Mere repeats get no audit record. */
  readonly auditKey: string;
};

const maxFields = 6;
const maxManagers = 5;

const writeVersion = ({ write }: Write): number => Number(textAt(write.outline, "metadata", "resourceVersion")) || 0;

export function isCounted(tally: Tally, change: Write): boolean {
  if (change.write.isFound) return change.write.writtenAt <= tally.writtenAt;
  if (writeVersion(change) === 0) return tally.what === "deleted" || change.at <= tally.lastAt;
  return writeVersion(change) <= tally.version;
}

/** `shownFields` are the fields of the write that the channel may see. */
export function addWrite(before: Tally | null, change: Write, shownFields: readonly string[]): Tally {
  const { kind, namespace, name, what, at, by, from, to, write } = change;
  const clean = (text: string): string => redactJson(visible(oneLine(text, 120)));
  const all = [...new Set([...(before?.fields ?? []), ...shownFields.map(clean)])];
  const fields = all.slice(0, maxFields);
  const managers = [...new Set([...(before?.managers ?? []), clean(by ?? "")])].slice(0, maxManagers);
  const isRepeat =
    before?.what === what && before.fields.length === fields.length && before.managers.length === managers.length;
  const scaled = from === undefined || to === undefined ? null : { from: before?.replicas?.from ?? from, to };
  return {
    kind,
    namespace,
    name,
    what,
    fields,
    managers,
    times: (before?.times ?? 0) + 1,
    firstAt: before?.firstAt ?? at,
    lastAt: at,
    hasMoreFields: before?.hasMoreFields === true || all.length > maxFields || write.fieldCount > write.fields.length,
    isExact: before?.isExact !== false && (write.isExact || shownFields.length === 0),
    replicas: scaled ?? before?.replicas ?? null,
    version: writeVersion(change) || (before?.version ?? 0),
    writtenAt: write.writtenAt,
    auditKey: isRepeat ? before.auditKey : `${what} ${writeVersion(change) || write.writtenAt} ${by ?? ""}`,
  };
}

export function tallyTitle({ kind, namespace, name, what, managers }: Tally, cluster: string): string {
  const who = what === "deleted" ? "" : managers.filter((manager) => manager !== "").join(", ");
  return `Outside change: ${who || "somebody"} ${what} ${kind} ${name} in ${namespace} on ${cluster}`;
}

export function tallyMessage(tally: Tally, cluster: string): Message {
  const { kind, namespace, name, what, times, firstAt, lastAt, managers } = tally;
  const managerNames = managers.filter((manager) => manager !== "");
  const managerText: Text = managerNames.flatMap((manager, index) => [index === 0 ? " · by " : ", ", code(manager)]);
  const when: Text =
    times === 1 ? [time(lastAt)] : [`${times} times since `, time(firstAt), ", last at ", time(lastAt)];
  const unnamedNote = managers.includes("")
    ? [` · Kubernetes names nobody for ${describeUnattributedWrite(tally)}.`]
    : [];
  const isWorkload = kind !== "ConfigMap" && kind !== "Secret" && what !== "deleted";
  const target = `${cluster}:${namespace}${isWorkload ? `/${kind.toLowerCase()}/${name}` : ""}`;
  return message(tallyTitle(tally, cluster), [
    { kind: "text", icon: "warn", text: [bold(`${kind} ${name} was ${what} outside the bot`)] },
    ...fieldLines(tally),
    { kind: "small", text: [`In ${namespace} on ${cluster}`, ...managerText, " · ", ...when, ...unnamedNote] },
    { kind: "buttons", buttons: [{ action: "run-command", label: "Show changes", value: `changes ${target}` }] },
  ]);
}

function describeUnattributedWrite({ what, replicas }: Tally): string {
  if (what === "deleted") return "a deletion";
  if (replicas === null) return "the removal of a field";
  return String(replicas.to) === "0" ? "a scaling to 0" : "a scaling of replicas that no manager owns";
}

function fieldLines({ fields, hasMoreFields, isExact, replicas }: Tally): readonly Piece[] {
  const lines = fields.flatMap((field, index): Text => {
    const numbers = field === "spec.replicas" && replicas !== null ? [` ${replicas.from} → ${replicas.to}`] : [];
    return [...(index === 0 ? [] : ["\n"]), code(field), ...numbers];
  });
  const text = [...(isExact ? [] : ["One or more of:\n"]), ...lines, ...(hasMoreFields ? ["\nand more"] : [])];
  return fields.length === 0 ? [] : [{ kind: "text", text }];
}

export function buildAuditEvent(tally: Tally, cluster: string): AuditEvent {
  const { kind, namespace, name, what, fields, managers, isExact } = tally;
  const paths = fields.length === 0 ? "" : ` (${isExact ? "" : "one or more of "}${fields.join(", ")})`;
  const details = {
    object: `${cluster}:${namespace}/${kind.toLowerCase()}/${name}`,
    what,
    fields,
    managers: managers.filter((manager) => manager !== ""),
    says: `${tallyTitle(tally, cluster)}${paths}.`,
  };
  const emptyFields = { actor: null, request: null, version: null, digest: null, channel: null };
  return { code: "change.outside", outcome: "ok", ...emptyFields, details };
}
