// Reduces a `get` to the server's table, for a person who may list objects and may not read their fields.

import type { Message } from "../../../core/messages/message.ts";
import type { Refusal } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { type GetArgs, printsFields, usesFields } from "./params.ts";

/** A program would take the table for what it asked for, and `-o describe` asks for nothing but the fields. */
export function mayAnswerPlainly(args: GetArgs, { isForProgram, stepOf }: CommandContext): boolean {
  return usesFields(args) && args.output?.format !== "describe" && !isForProgram && stepOf === undefined;
}

/** Even the order of the rows would tell something about a field. */
export function withoutFieldFlags(args: GetArgs): GetArgs {
  const output = printsFields(args) ? undefined : args.output;
  return { ...args, output, sortBy: undefined, showLabels: false, labelColumns: undefined };
}

/** `args` are the typed ones, and `denial` says why their flags were left out. */
export function withFlagsLeftOut(table: Message, args: GetArgs, denial: Refusal): Message {
  const flags = fieldFlags(args).map((flag) => `“${flag}”`);
  const note = `Left out: ${flags.join(", ")}. ${denial.message}`;
  const answer: Message = { ...table, parts: [{ kind: "text", icon: "warn", text: [note] }, ...table.parts] };
  if (!printsFields(args)) return answer;

  // A stage such as jq was written for the format. Without kubectl's text, the pipe names it as left out.
  const { printed: _, ...rowsOnly } = answer;
  return rowsOnly;
}

function fieldFlags(args: GetArgs): readonly string[] {
  const flags: string[] = [];
  if (printsFields(args)) flags.push(`-o ${args.output?.format}`);
  if (args.sortBy !== undefined) flags.push("--sort-by");
  if (args.showLabels) flags.push("--show-labels");
  if (args.labelColumns !== undefined) flags.push("-L");
  return flags;
}
