// Turns the answer of a plugin's read into a message. It can hold no button, mention or markup.
import { foldParts } from "../../../core/messages/folded.ts";
import { type Message, message, type Piece } from "../../../core/messages/message.ts";
import { phoneTable } from "../../../core/messages/phone-table.ts";
import { withCodeSpans } from "../../../core/verbs/command-text.ts";
import { line, lines } from "./results.ts";
import * as is from "./shapes.ts";

const maxBlocks = 2_000;
const maxColumns = 20;

const cell: is.Shape<string> = (value, path) => (typeof value === "number" ? String(value) : lines()(value, path));

const tableShape = is.object({
  kind: is.oneOf("table"),
  columns: is.list(line(100), maxColumns),
  rows: is.list(is.list(cell)),
  caption: is.optional(line(300)),
  keyColumns: is.optional(is.list(line(100), maxColumns)),
});

const table: is.Shape<readonly Piece[]> = (value, path) => {
  const { columns, rows, caption, keyColumns = [] } = tableShape(value, path);
  if (columns.length === 0) return is.mustBe(`${path}.columns`, "a list of at least one");
  const uneven = rows.findIndex((row) => row.length !== columns.length);
  if (uneven >= 0) return is.mustBe(`${path}.rows[${uneven}]`, "a list with one cell for each column");
  return rows.length === 0 ? [] : [phoneTable({ columns, rows, ...(caption && { caption }) }, { verdict: keyColumns })];
};

const block: is.Shape<readonly Piece[]> = (value, path) => {
  const kind = is.oneOf("text", "note", "code", "log", "table")(is.fieldOf(value, "kind"), `${path}.kind`);
  if (kind === "table") return table(value, path);
  const { text } = is.object({ kind: is.string(), text: lines() })(value, path);
  if (text.trim() === "") return [];
  if (kind === "code") return [{ kind, text }];
  if (kind === "log") return [{ kind: "code", text, focus: "end" }];
  return [{ kind: kind === "note" ? "small" : kind, text: withCodeSpans(text) }];
};

const detailsShape = is.object({ kind: is.string(), title: line(150), blocks: is.list(block, maxBlocks) });

const blockOrDetails: is.Shape<readonly Piece[]> = (value, path) => {
  if (is.fieldOf(value, "kind") !== "details") return block(value, path);
  const { title, blocks } = detailsShape(value, path);
  return foldParts(title, blocks.flat());
};

const answerShape = is.object({ title: line(300), blocks: is.optional(is.list(blockOrDetails, maxBlocks)) });

export const answer: is.Shape<Message> = (value, path) => {
  const { title, blocks = [] } = answerShape(value, path);
  return message(title, [{ kind: "heading", text: title }, ...blocks.flat()]);
};
