// The index of the decisions: one line for each heading of the pages beside it.
import { globSync } from "node:fs";
import { basename } from "node:path";
import { anchorOf, headingsOf } from "./headings.ts";

const index = "docs/develop/decisions/README.md";

export function decisionsPage(): readonly string[] {
  return [
    "# Decisions",
    "",
    "The decisions that span several modules, with their reasons. A reason that concerns one module is a comment there. Generated from the headings of these pages.",
    ...globSync("docs/develop/decisions/*.md", { exclude: [index] })
      .toSorted()
      .flatMap((file) => {
        const [title = "", ...decisions] = headingsOf(file);
        const page = basename(file);
        return [
          ...["", `## [${title}](${page})`, ""],
          ...decisions.map((decision) => `- [${decision}](${page}#${anchorOf(decision)})`),
        ];
      }),
  ];
}
