// Renders the answer of `traces`: failed traces first, then the slowest.

import { foldParts } from "../../../core/messages/folded.ts";
import {
  bold,
  code,
  type Icon,
  type Message,
  message,
  type Part,
  type Piece,
  type Span,
  time,
} from "../../../core/messages/message.ts";
import type { FoundTrace, FoundTraces, TraceSearchQuery } from "../../../core/ports/trace-search.ts";
import { formatDuration } from "../../../core/time/duration.ts";
import { formatDurationWithFractions } from "../../../core/time/format-age.ts";

interface TraceResult extends FoundTraces {
  readonly query: TraceSearchQuery;
  /** The display name of the trace system. */
  readonly server: string;
  /** The period is stated above the answer. */
  readonly hasDates?: boolean;
}

export function tracesMessage({ failed, failedCount, slow, query, server, warnings, ...flags }: TraceResult): Message {
  const { service, operation, namespace } = query;
  const period = flags.hasDates ? "in this period" : `in the last ${formatDuration(query.untilMs - query.fromMs)}`;
  const where = namespace === null ? "" : ` in namespace ${namespace}`;
  const subject: readonly Span[] = [code(service), ...(operation === null ? [] : [", ", code(operation)]), where];
  const warningParts = warnings.map((message): Part => ({ kind: "text", icon: "warn", text: [message] }));
  const verb = flags.hasMoreFailed ? "gave" : "has";
  if (failed.length + slow.length === 0)
    return message(`${server} ${verb} no traces of ${service}${where} ${period}.`, [
      { kind: "text", icon: "info", text: [`${server} ${verb} no traces of `, ...subject, ` ${period}.`] },
      ...warningParts,
      { kind: "small", text: [`Look further back with --since, or check ${formatCheckHint(query)}.`] },
    ]);
  const noFailuresText = flags.hasMoreFailed ? "none failed of the newest traces" : "no failed trace";
  const count = failedCount === 0 ? noFailuresText : `${flags.hasMoreFailed ? "at least " : ""}${failedCount} failed`;
  const toSee = "To see others, add --operation NAME or a shorter --since.";
  return message(`${service}${where}: ${count} ${period}`, [
    { kind: "text", text: [...subject, ": ", bold(count), ` ${period}, ${server}`] },
    ...warningParts,
    {
      kind: "list",
      rows: (failed.length > 0 ? failed : slow).map(renderRow),
      others: failedCount - failed.length,
      toSee,
    },
    ...foldParts("The slowest that did not fail", failed.length > 0 ? slow.flatMap(renderRow) : []),
    ...(flags.hasSlower ? [{ kind: "small", text: [`There may be slower ones. ${toSee}`] } as const] : []),
  ]);
}

function formatCheckHint({ namespace, operation }: TraceSearchQuery): string {
  if (namespace !== null) return "the service's name, and that its traces have the attribute k8s.namespace.name";
  return operation === null ? "the service's name" : "the operation's name";
}

function renderRow({ id, span, cause, page }: FoundTrace): readonly Piece[] {
  const icon: Icon = span.hasFailed ? "stop" : "wait";
  const link: Span = page === null ? code(id) : { kind: "link", url: page, text: "Open the trace" };
  const where = cause.service === span.service ? cause.name : `${cause.service}: ${cause.name}`;
  const why = span.hasFailed
    ? `${where} failed after ${formatDurationWithFractions(cause.tookMs)}`
    : `${where} took ${formatDurationWithFractions(cause.tookMs)}`;
  return [
    {
      kind: "text",
      icon,
      text: [bold(formatDurationWithFractions(span.tookMs)), ` ${span.name}, `, time(span.startMs)],
    },
    { kind: "small", text: [...(cause === span ? [] : [why, " · "]), link] },
  ];
}
