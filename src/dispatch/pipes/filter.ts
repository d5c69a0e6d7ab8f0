// Applies a pipe to an answer, and says how many of its rows match and what was not searched.

import { mapConcurrently } from "../../core/async/map-concurrently.ts";
import { mapMessage } from "../../core/messages/map-message.ts";
import { bold, code, type Message, message, type Part, type Span } from "../../core/messages/message.ts";
import { allButtons } from "../../core/messages/pieces.ts";
import { plainText } from "../../core/messages/plain-text.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { redact } from "../../core/secrets/secrets.ts";
import { counted } from "../../core/text/plural.ts";
import { momentText } from "../../core/time/zone.ts";
import { keepRows, listRows, type Row } from "./rows.ts";
import { type Selection, selectRows } from "./select.ts";
import type { Pipe, Stage } from "./stages.ts";

/** People look for the names and times that Slack shows them, and not for ids. */
export interface Reader {
  readonly zone: string;
  /** null if the directory does not give the name. */
  readonly nameOf: (userId: string) => Promise<string | null>;
}

export async function filterAnswer(whole: Message, pipe: Pipe, reader: Reader): Promise<Message | Refusal> {
  const leftOut: readonly Part[] =
    pipe.leftOut === ""
      ? []
      : [warning("Left out: ", code(pipe.leftOut), ". A pipe takes grep, head, tail and wc -l.")];
  if (pipe.stages.length === 0) return { ...whole, parts: [...leftOut, ...whole.parts] };
  // Only what the reader would see is searched. Otherwise the count would tell whether a guess at a secret is right.
  const answer = mapMessage({ ...whole, attachments: [] }, redact);
  const rows = listRows(answer.parts);
  if (rows.length === 0)
    return { ...whole, parts: [...whole.parts, small("The answer has no rows for ", code(pipe.text)), ...leftOut] };
  const names = await lookUpNames(rows, reader);
  const texts = rows.map((row) => formatRow(row, names, reader.zone));
  const stages = pipe.stages.map((stage) => withNames(stage, names));
  const selected = await selectRows(texts, stages);
  if (isRefusal(selected)) return selected;
  const isCount = stages.at(-1)?.kind === "count";
  const kept = new Set(isCount ? [] : selected.kept);
  let index = 0;
  const parts = keepRows(answer.parts, () => kept.has(index++));
  const title = formatCount(
    isCount && selected.matched !== null ? { ...selected, matched: selected.kept.length } : selected,
    rows.length,
  );
  const unknown = [...names.values()].filter((name) => name === null).length;
  const files = whole.attachments.map(({ title }) => title).join(", ");
  return message(title, [
    { kind: "text", text: [bold(title), " ", code(pipe.text)] },
    ...(isCut(whole) ? [warning("The listing has more rows, which were not searched. Narrow the command.")] : []),
    ...leftOut,
    ...(selected.matched === 0 ? await nearMisses(texts, stages) : []),
    ...parts,
    ...(unknown === 0
      ? []
      : [small(`${counted(unknown, "name")} could not be looked up. Grep for a mention of them.`)]),
    ...(files === "" ? [] : [small(`Not attached, because a pipe can't filter a file: ${files}`)]),
  ]);
}

const warning = (...text: readonly Span[]): Part => ({ kind: "text", icon: "warn", text });
const small = (...text: readonly Span[]): Part => ({ kind: "small", text });

const isCut = (answer: Message): boolean => answer.isCut === true || answer.parts.some(leadsToMoreRows);

function leadsToMoreRows(part: Part): boolean {
  if (part.kind === "list") return (part.others ?? 0) > 0;
  if (part.kind === "menu") return part.choices.some(({ command }) => command.includes("--page"));
  const buttons = part.kind === "buttons" ? allButtons(part) : [];
  return buttons.some(({ action, value }) => action === "next-page" || value.includes("--page"));
}

function formatCount({ kept, matched }: Selection, total: number): string {
  const all = counted(total, "row");
  if (matched === null) return kept.length === total ? all : `${kept.length} of ${all}`;
  const shown = kept.length === matched ? "" : `, ${kept.length} shown`;
  return `${matched} of ${all} ${matched === 1 || total === 1 ? "matches" : "match"}${shown}`;
}

/** A phone capitalises words, and `a|b` needs -E. */
async function nearMisses(texts: readonly string[], stages: readonly Stage[]): Promise<readonly Part[]> {
  for (const option of ["i", "E"]) {
    const selected = await selectRows(
      texts,
      stages.map((stage) =>
        stage.kind === "grep" ? { ...stage, options: new Set([...stage.options, option]) } : stage,
      ),
    );
    if (!isRefusal(selected) && selected.matched)
      return [small(`${selected.matched} would match with `, code(`grep -${option}`))];
  }
  return [];
}

type Names = ReadonlyMap<string, string | null>;

const mentionPattern = /@([UW][A-Z0-9]{2,})\b/g;

async function lookUpNames(rows: readonly Row[], { nameOf }: Reader): Promise<Names> {
  const shown = rows.flat(2).flatMap((span) => (typeof span !== "string" && span.kind === "person" ? span.userId : []));
  const ids = [...new Set(shown)];
  return new Map(await mapConcurrently(ids, 4, async (id) => [id, await nameOf(id)] as const));
}

function formatRow(row: Row, names: Names, zone: string): string {
  const shown = (span: Span): Span => {
    if (typeof span === "string") return span;
    if (span.kind === "person") return `@${names.get(span.userId) ?? span.userId}`;
    if (span.kind === "link") return span.text || span.url;
    return span.kind === "time" ? momentText(span.ms, zone) : span;
  };
  return row.map((line) => plainText(line.map(shown))).join("\n");
}

function withNames(stage: Stage, names: Names): Stage {
  if (stage.kind !== "grep") return stage;
  const isLiteral = stage.options.has("F");
  const named = (mention: string, id: string): string => {
    const name = names.get(id);
    return name ? `@${isLiteral ? name : name.replaceAll(/[\\.*+?^$|()[\]{}]/g, ".")}` : mention;
  };
  return { ...stage, patterns: stage.patterns.map((pattern) => pattern.replaceAll(mentionPattern, named)) };
}
