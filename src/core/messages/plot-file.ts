// Makes the file of a plot, named after its title so that it can be found among others.
import { redact } from "../secrets/secrets.ts";
import type { Attachment } from "./message.ts";
import type { Picture } from "./picture.ts";

const maxNameLength = 100;

/** `text` replaces the picture where it can't be drawn. */
export function plotFile(picture: Picture, text: string): Attachment {
  // Redact first, because a secret would not be recognised after its case and punctuation are changed.
  const words = redact(picture.title)
    .toLowerCase()
    .match(/[a-z0-9]+/g) ?? ["plot"];
  const name = words.join("-").slice(0, maxNameLength).replace(/-$/, "");
  return { name: `${name}.png`, title: picture.title, text, picture };
}
