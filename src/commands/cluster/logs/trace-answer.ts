// Renders the answer of `traces`: failed traces first, then the slowest.
import { folded } from "../../../core/messages/folded.ts";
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

interface Shown extends FoundTraces {
  readonly sought: TraceSearchQuery;
  /** The display name of the trace system. */
  readonly server: string;
}

export function tracesMessage({ failed, failedCount, slow, sought, server, warnings, ...more }: Shown): Message {
  const { service, operation, namespace } = sought;
  const over = `in the last ${formatDuration(sought.untilMs - sought.fromMs)}`;
  const where = namespace === null ? "" : ` in namespace ${namespace}`;
  const of: readonly Span[] = [code(service), ...(operation === null ? [] : [", ", code(operation)]), where];
  const warned = warnings.map((says): Part => ({ kind: "text", icon: "warn", text: [says] }));
  const has = more.hasMoreFailed ? "gave" : "has";
  if (failed.length + slow.length === 0)
    return message(`${server} ${has} no traces of ${service}${where} ${over}.`, [
      { kind: "text", icon: "info", text: [`${server} ${has} no traces of `, ...of, ` ${over}.`] },
      ...warned,
      { kind: "small", text: [`Look further back with --since, or check ${whatToCheck(sought)}.`] },
    ]);
  const none = more.hasMoreFailed ? "none failed of the newest traces" : "no failed trace";
  const count = failedCount === 0 ? none : `${more.hasMoreFailed ? "at least " : ""}${failedCount} failed`;
  const toSee = "To see others, add --operation NAME or a shorter --since.";
  return message(`${service}${where}: ${count} ${over}`, [
    { kind: "text", text: [...of, ": ", bold(count), ` ${over}, ${server}`] },
    ...warned,
    { kind: "list", rows: (failed.length > 0 ? failed : slow).map(rowOf), others: failedCount - failed.length, toSee },
    ...folded("The slowest that did not fail", failed.length > 0 ? slow.flatMap(rowOf) : []),
    ...(more.hasSlower ? [{ kind: "small", text: [`There may be slower ones. ${toSee}`] } as const] : []),
  ]);
}

function whatToCheck({ namespace, operation }: TraceSearchQuery): string {
  if (namespace !== null) return "the service's name, and that its traces have the attribute k8s.namespace.name";
  return operation === null ? "the service's name" : "the operation's name";
}

function rowOf({ id, span, cause, page }: FoundTrace): readonly Piece[] {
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
