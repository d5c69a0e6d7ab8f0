// blocks.validate: judges blocks, a message or a view without showing them. Source: docs.slack.dev/reference/methods/blocks.validate.

import { checkBlocks } from "../check/blocks.ts";
import { checkView } from "../check/views.ts";
import { jsonArg } from "../content.ts";
import type { SlackContext } from "../context.ts";
import { isObj, objOf } from "../read.ts";
import type { Obj } from "../records.ts";
import { refusedBlocksIn } from "../refused-blocks.ts";
import { errorWithMessages, type Methods, no, ok } from "./method.ts";

const judges: Readonly<Record<string, (value: unknown) => readonly string[]>> = {
  blocks: (value) => checkBlocks(value, "message", ""),
  message: (value) =>
    isObj(value) ? checkBlocks(value.blocks ?? [], "message", "/blocks") : ["must provide an object"],
  view: (value) => checkView(value, objOf(value).type === "home" ? "home" : "modal"),
};

function validate(inside: SlackContext, args: Obj): Obj {
  const [given, ...more] = Object.entries(judges).filter(([name]) => args[name] !== undefined);
  if (given === undefined || more.length > 0)
    return errorWithMessages("invalid_arguments", ["must provide exactly one of `blocks`, `view`, or `message`"]);
  const [name, judge] = given;
  const errors = [...judge(jsonArg(args[name])), ...refusedBlocksIn(inside, args)].map((text) => {
    const [, message = text, pointer = ""] = /^(.*) \[json-pointer:(?:\/view)?(.*)\]$/s.exec(text) ?? [];
    return { code: "failed_constraint", message, pointer };
  });
  return errors.length === 0 ? ok() : no(`invalid_${name}`, { errors });
}

export const blocks: Methods = {
  "blocks.validate": { token: "bot", scopes: [], tier: "special", run: validate },
};
