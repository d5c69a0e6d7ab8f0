// Computes an evidence bundle's tables from its audit records alone.
// The verifier computes them again, so any change here needs a new bundle format.

import { listAt, numberAt, textAt } from "../../core/json/json.ts";
import { formatAgentSuffix } from "../../core/records/agent-names.ts";
import type { AuditCode, AuditRecord } from "../../core/records/audit.ts";

type Rows = readonly (readonly string[])[];

/** In ms. `from` is inclusive and `until` exclusive. */
export interface EvidencePeriod {
  readonly from: number;
  readonly until: number;
}

export const isInPeriod = ({ at }: AuditRecord, { from, until }: EvidencePeriod): boolean => from <= at && at < until;

const ofChanges = ["changes", "exceptions"] as const;
const ofAccess = ["grants", "access-reviews"] as const;
type Table = (typeof ofChanges | typeof ofAccess)[number];

/** By a plain name, or by the number of a SOC 2 criterion. */
export const evidenceControls: ReadonlyMap<string, readonly Table[]> = new Map<string, readonly Table[]>([
  ["all", [...ofChanges, ...ofAccess]],
  ["changes", ofChanges],
  ["exceptions", ["exceptions"]],
  ["access", ofAccess],
  ["CC8.1", ofChanges],
  ["CC6.2", ofAccess],
  ["CC6.3", ofAccess],
]);

const acting: readonly AuditCode[] = [
  "write.intended",
  "write.done",
  "setting.changed",
  "execution.ended",
  "breakglass.used",
  "undo.intended",
  "termination.intended",
];
const toIso = (ms: number): string => new Date(ms).toISOString();
const detail = (record: AuditRecord | undefined, key: string): string => textAt(record?.details, key);
const listed = (record: AuditRecord | undefined, key: string): string[] => listAt(record?.details, key).map(String);

export function evidenceTables(records: readonly AuditRecord[], period: EvidencePeriod): Record<Table, Rows> {
  const names = new Map(records.flatMap(({ actor }) => (actor === null ? [] : [[actor.userId, actor.name] as const])));
  const who = (id = ""): string => (names.has(id) ? `${names.get(id)} (${id})` : id);
  const byRequest = Map.groupBy(records, ({ request }): string | null => request);
  const last: Last = (id, ...codes) => byRequest.get(id)?.findLast(({ code }) => codes.includes(code));
  const approvers = (id: string): string =>
    listed(last(approvedIn(id, last), "request.approved"), "approvers")
      .map((one) => who(one))
      .join(", ");
  const within = records.filter((record) => isInPeriod(record, period));
  const changes = [...byRequest].flatMap(([id, all]) => {
    const first = all.find((record) => acting.includes(record.code) && isInPeriod(record, period));
    if (id === null || first === undefined) return [];
    const created = last(id, "request.created");
    const state = detail(last(id, "execution.ended", "execution.recovered"), "state") || "not confirmed";
    return [
      {
        id,
        created,
        row: [
          toIso(first.at),
          String(first.seq),
          id,
          who(created?.actor?.userId) + formatAgentSuffix(created?.actor ?? {}),
          detail(created, "title"),
          approvers(id),
          state,
        ],
      },
    ];
  });
  const head = ["time", "record", "request", "requested by", "change", "approved by", "result"];
  const events = (prefix: string, more: (record: AuditRecord) => string[]): Rows =>
    within
      .filter(({ code }) => code.startsWith(prefix))
      .map((one) => [toIso(one.at), String(one.seq), one.code, one.outcome, ...more(one)]);
  const until = ({ details }: AuditRecord): string => (details.until ? toIso(numberAt(details, 0, "until")) : "");
  return {
    changes: [
      [...head, "objects", "reason", "rules", "approved in"],
      ...changes.map(({ id, created, row }) => [
        ...row,
        listed(created, "objects").join(", "),
        detail(created, "reason"),
        listed(created, "rules").join(", "),
        approvedIn(id, last),
      ]),
    ],
    exceptions: [
      [...head, "exception", "details", "review"],
      ...changes.flatMap(({ id, row }) => exceptionRows(id, last).map((one) => [...row, ...one])),
    ],
    grants: [
      [
        "time",
        "record",
        "event",
        "outcome",
        "grant",
        "holder",
        "role",
        "where",
        "until",
        "approved by",
        "ended as",
        "by",
      ],
      ...events("grant.", (one) => [
        one.request ?? "",
        who(detail(one, "holder")),
        detail(one, "role"),
        detail(one, "where"),
        until(one),
        one.code === "grant.activated" ? approvers(one.request ?? "") : "",
        detail(one, "how"),
        who(one.actor?.userId),
      ]),
    ],
    "access-reviews": [
      [
        "time",
        "record",
        "event",
        "outcome",
        "by",
        "review",
        "item",
        "access",
        "answer",
        "state",
        "reason",
        "revocation",
        "details",
        "not read",
      ],
      ...events("campaign.", (one) => [
        who(one.actor?.userId ?? detail(one, "reviewer")),
        ...["campaign", "item", "what", "choice", "state", "reason", "revocation", "says"].map((key) =>
          detail(one, key),
        ),
        listed(one, "gaps").join(" "),
      ]),
    ],
  };
}

type Last = (request: string, ...codes: AuditCode[]) => AuditRecord | undefined;

/** A step of a run has the approvals, and the exceptions, of the run's request. */
const approvedIn = (id: string, last: Last): string => detail(last(id, "request.approved"), "approvedIn") || id;

function exceptionRows(id: string, last: Last): Rows {
  const parent = approvedIn(id, last);
  const approved = last(parent, "request.approved");
  const breakGlass = last(id, "breakglass.used") ?? last(parent, "breakglass.used");
  const incident = detail(last(id, "request.approved"), "relaxedIn") || detail(approved, "relaxedIn");
  const rows = incident === "" ? [] : [["relaxed in an incident", incident, ""]];
  if (breakGlass !== undefined) {
    const review = detail(last(breakGlass.request ?? id, "review.done", "breakglass.used"), "state") || "not reviewed";
    return [
      ...rows,
      [
        "break-glass",
        `${breakGlass.actor?.name} skipped ${detail(breakGlass, "skipped")}: ${detail(breakGlass, "reason")}`,
        review,
      ],
    ];
  }
  if (approved === undefined) return [...rows, ["approval not on record", "Its records may have been pruned.", ""]];
  return listed(approved, "approvers").length > 0
    ? rows
    : [...rows, ["no approval", `Allowed by ${listed(approved, "rules").join(", ")}`, ""]];
}
