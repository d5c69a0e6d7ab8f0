// Rewrites `container`, `plan` and `data_table` as older types of blocks, for where Slack does not take them.
// All text stays, except the caption of a table.
import type { DataTableBlock, KnownBlock, RichTextBlock, RichTextElement } from "@slack/types";
import { icons } from "./icons.ts";
import { type Plan, skippedId, type Task } from "./newer-blocks.ts";
import { type Table, tableBlock, tableText } from "./table.ts";
import { richLine, richText } from "./text.ts";

export type BlockContainer = "message" | "modal" | "home";

const newerTypes: readonly string[] = ["container", "plan", "data_table"];

export const isNewerBlock = ({ type }: Pick<KnownBlock, "type">): boolean => newerTypes.includes(type);

/** Returns the same array if there is nothing to rewrite. */
export function olderBlocks(blocks: readonly KnownBlock[], place: BlockContainer): readonly KnownBlock[] {
  if (!blocks.some(isNewerBlock)) return blocks;
  return blocks.flatMap((block): readonly KnownBlock[] => {
    switch (block.type) {
      case "container":
        return [richLine([{ kind: "bold", text: block.title?.text ?? "Details" }]), ...block.child_blocks];
      case "plan":
        return [planText(block as Plan)];
      case "data_table":
        return [place === "message" ? tableBlock(renderTable(block)) : fixedWidth(tableText(renderTable(block)))];
      default:
        return [block];
    }
  });
}

const marks: Readonly<Record<Task["status"], string>> = {
  pending: icons.wait,
  in_progress: icons.run,
  complete: icons.ok,
  error: icons.stop,
};

export function planText({ title, tasks }: Plan): RichTextBlock {
  const lines = tasks.flatMap(({ task_id, title: label, status, details }): readonly RichTextElement[] => {
    const start = `\n${task_id.startsWith(skippedId) ? "" : `${marks[status]} `}${label}`;
    const detail = (details?.elements ?? []).flatMap((part) =>
      part.type === "rich_text_section" ? part.elements : [],
    );
    return [{ type: "text", text: detail.length === 0 ? start : `${start}: ` }, ...detail];
  });
  const elements = [...richText([{ kind: "bold", text: title }]), ...lines];
  return { type: "rich_text", elements: [{ type: "rich_text_section", elements }] };
}

function renderTable({ rows }: DataTableBlock): Table {
  const [columns = [], ...rest] = rows.map((row) => row.map((cell) => ("text" in cell ? cell.text : "")));
  return { columns, rows: rest };
}

function fixedWidth(text: string): RichTextBlock {
  return { type: "rich_text", elements: [{ type: "rich_text_preformatted", elements: [{ type: "text", text }] }] };
}
