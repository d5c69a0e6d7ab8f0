// Checks messages and views against Slack's limits before they are sent.
import type { HomeView, KnownBlock, ModalView } from "@slack/types";
import type { Json } from "../../../core/json/json.ts";
import { at, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { limits } from "./limits.ts";
import { blocksSize } from "./size.ts";

export type Destination = "message" | "view";

/** Describes each limit that is exceeded. Empty if none is. */
export function checkBlocks(blocks: readonly KnownBlock[], where: Destination): readonly string[] {
  const problems: string[] = [];
  const max = where === "message" ? limits.blocksPerMessage : limits.blocksPerView;
  if (blocks.length > max) problems.push(`${blocks.length} blocks, at most ${max}`);
  const size = blocksSize(blocks);
  if (where === "message" && size > limits.blocksChars)
    problems.push(`${size} bytes of blocks, at most ${limits.blocksChars}`);
  const json = blocks as unknown as readonly Json[];
  const actionIds = new Set<string>();
  for (const [index, block] of json.entries()) {
    for (const part of [block, ...listAt(block, "child_blocks")])
      for (const message of [...checkBlock(part), ...checkActionIds(part, actionIds)])
        problems.push(`block ${index}: ${message}`);
  }
  return problems;
}

export function checkView(view: ModalView | HomeView): readonly string[] {
  const problems = [...checkBlocks(view.blocks as readonly KnownBlock[], "view")];
  const json = view as unknown as Json;
  if (view.type === "modal") {
    problems.push(
      ...checkText(json, "title", limits.viewTitle),
      ...checkText(json, "submit", limits.viewButton),
      ...checkText(json, "close", limits.viewButton),
    );
    const hasInput = view.blocks.some((block) => block.type === "input");
    if (hasInput && view.submit === undefined) problems.push("input blocks without a submit button");
  }
  if (textAt(json, "private_metadata").length > limits.privateMetadata) problems.push("private_metadata too long");
  const bytes = Buffer.byteLength(JSON.stringify(view));
  if (bytes > limits.viewBytes) problems.push(`${bytes} bytes, at most ${limits.viewBytes}`);
  return problems;
}

function checkBlock(block: Json): readonly string[] {
  switch (textAt(block, "type")) {
    case "header":
      return checkText(block, "text", limits.headerChars);
    case "context":
      return [
        ...checkCount(block, "elements", limits.contextElements),
        ...listAt(block, "elements").flatMap((element) => checkLength(element, "text", limits.textChars)),
      ];
    case "actions":
      return [
        ...checkCount(block, "elements", limits.actionsElements),
        ...listAt(block, "elements").flatMap(checkElement),
      ];
    case "input":
      return [
        ...checkText(block, "label", limits.inputLabel),
        ...checkText(block, "hint", limits.inputLabel),
        ...checkLength(block, "block_id", limits.identifier),
        ...checkElement(at(block, "element") ?? null),
      ];
    case "container":
      return [
        ...checkText(block, "title", limits.containerTitle),
        ...checkCount(block, "child_blocks", limits.containerChildren),
      ];
    case "plan":
      return checkCount(block, "tasks", limits.planTasks);
    case "data_table":
    case "table":
      return [
        ...checkCount(block, "rows", limits.tableRows),
        ...listAt(block, "rows").flatMap((row) =>
          Array.isArray(row) && row.length > limits.tableColumns ? ["too many columns"] : [],
        ),
      ];
    case "rich_text":
      return [...checkCount(block, "elements", limits.richTextElements), ...checkLeaves(block)];
    case "divider":
      return [];
    default:
      return [`type ${textAt(block, "type")} is not one that the bot makes`];
  }
}

function checkElement(element: Json): readonly string[] {
  switch (textAt(element, "type")) {
    case "button":
      return [
        ...checkText(element, "text", limits.buttonText),
        ...checkLength(element, "value", limits.buttonValue),
        ...checkLength(element, "action_id", limits.identifier),
      ];
    case "overflow":
    case "static_select":
      if (at(element, "option_groups") !== undefined) return checkCount(element, "option_groups", limits.selectOptions);
      return [
        ...checkText(element, "placeholder", limits.placeholder),
        ...checkCount(
          element,
          "options",
          textAt(element, "type") === "overflow" ? limits.overflowOptions : limits.selectOptions,
        ),
        ...listAt(element, "options").flatMap((option) => [
          ...checkText(option, "text", limits.optionText),
          ...checkLength(option, "value", limits.optionValue),
        ]),
      ];
    case "plain_text_input":
      return checkLength(element, "initial_value", limits.inputChars);
    default:
      return [];
  }
}

/** Slack refuses rich text whose text is empty. */
function checkLeaves(block: Json): readonly string[] {
  return listAt(block, "elements").flatMap((part) => [
    ...checkCount(part, "elements", limits.richTextElements),
    ...listAt(part, "elements").flatMap((leaf) =>
      textAt(leaf, "type") === "text" && textAt(leaf, "text") === "" ? ["empty text"] : [],
    ),
  ]);
}

function checkActionIds(block: Json, seen: Set<string>): readonly string[] {
  return listAt(block, "elements").flatMap((element) => {
    const id = textAt(element, "action_id");
    if (id === "" || textAt(block, "type") !== "actions") return [];
    if (seen.has(id)) return [`action id ${id} twice`];
    seen.add(id);
    return [];
  });
}

function checkText(holder: Json, field: string, max: number): readonly string[] {
  if (Object.keys(mapAt(holder, field)).length === 0) return [];
  const found = textAt(holder, field, "text");
  if (found === "") return [`${field} is empty`];
  return found.length > max ? [`${field} of ${found.length} characters, at most ${max}`] : [];
}

function checkLength(holder: Json, field: string, max: number): readonly string[] {
  const found = textAt(holder, field);
  return found.length > max ? [`${field} of ${found.length} characters, at most ${max}`] : [];
}

function checkCount(holder: Json, field: string, max: number): readonly string[] {
  const found = listAt(holder, field).length;
  if (found === 0) return [`${field} is empty`];
  return found > max ? [`${found} ${field}, at most ${max}`] : [];
}
