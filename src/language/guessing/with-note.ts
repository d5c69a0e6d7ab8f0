// Adds a sentence about how a line was read to any kind of reply.

import { joinLines } from "../../core/hint.ts";
import type { Form, Reply } from "../../core/ports/surface.ts";
import { hintOf, type Refusal, withHint } from "../../core/refusal.ts";

export function withNote(reply: Reply, note: string): Reply {
  if (note === "") return reply;
  switch (reply.kind) {
    case "refusal":
      return { ...reply, refusal: refusalWithNote(reply.refusal, note) };
    case "form":
      return { ...reply, form: formWithNote(reply.form, note) };
    case "message": {
      const parts = reply.message.parts.toSpliced(reply.ran === undefined ? 0 : 1, 0, { kind: "small", text: [note] });
      return { ...reply, message: { ...reply.message, parts } };
    }
    case "nothing":
      return reply;
  }
}

const refusalWithNote = (refusal: Refusal, note: string): Refusal =>
  withHint(joinLines([hintOf(refusal), note]), refusal);

/** Where no form can be opened yet, `lacks` is shown in place of the intro. */
function formWithNote(form: Form, note: string): Form {
  const noted = { ...form, intro: `${note} ${form.intro}` };
  return form.lacks === undefined ? noted : { ...noted, lacks: refusalWithNote(form.lacks, note) };
}
