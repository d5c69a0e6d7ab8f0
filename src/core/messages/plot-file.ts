// Makes the file of a plot, named after its title so that it can be found among others.
import { redact } from "../secrets/secrets.ts";
import type { Attachment } from "./message.ts";
import type { Picture } from "./picture.ts";

const maxNameLength = 100;

/** `text` stands in for the picture where that can't be drawn. */
export function plotFile(picture: Picture, text: string): Attachment {
  // Redacted first: without its case and its signs, a secret would no longer be recognised.
  const words = redact(picture.title)
    .toLowerCase()
    .match(/[a-z0-9]+/g) ?? ["plot"];
  const name = words.join("-").slice(0, maxNameLength).replace(/-$/, "");
  return { name: `${name}.png`, title: picture.title, text, picture };
}
