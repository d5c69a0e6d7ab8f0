// Fills in missing block ids and action ids as Slack does, and finds elements by them.

import { isObj, objOf, objsOf, textOf } from "./read.ts";
import type { Obj } from "./records.ts";

const interactive =
  /^(button|workflow_button|overflow|checkboxes|radio_buttons|datepicker|timepicker|datetimepicker|.*_select|.*_input|icon_button|feedback_buttons)$/;

function withActionId(element: Obj, newId: () => string): Obj {
  if (!interactive.test(textOf(element.type)) || element.action_id !== undefined) return element;
  return { ...element, action_id: newId() };
}

export function fillIds(blocks: readonly Obj[], newId: () => string): readonly Obj[] {
  return blocks.map((block) => ({
    ...block,
    block_id: block.block_id ?? newId(),
    ...(block.type === "container" && { child_blocks: fillIds(objsOf(block.child_blocks), newId) }),
    ...(isObj(block.accessory) && { accessory: withActionId(block.accessory, newId) }),
    ...(isObj(block.element) && { element: withActionId(block.element, newId) }),
    ...((block.type === "actions" || block.type === "context_actions") && {
      elements: objsOf(block.elements).map((element) => withActionId(element, newId)),
    }),
  }));
}

export interface Found {
  readonly block: Obj;
  readonly element: Obj;
}

/** Every interactive element of these blocks with the block it stands in. */
export function elementsOf(blocks: readonly Obj[]): readonly Found[] {
  return blocks
    .flatMap((block) => [block, ...objsOf(block.child_blocks)])
    .flatMap((block) =>
      [block.accessory, block.element, ...objsOf(block.elements)]
        .filter(isObj)
        .filter((element) => typeof element.action_id === "string")
        .map((element) => ({ block, element })),
    );
}

/** Joins an overflow menu's action id to the value of one entry. */
export const entryMark = " > ";

export interface Pressable {
  readonly blockId: string;
  readonly actionId: string;
  readonly label: string;
  readonly value: string;
  /** What `click` takes to press it. */
  readonly id: string;
}

/** Every button of these blocks, and every entry of their overflow menus. */
export function pressablesOf(blocks: readonly Obj[]): readonly Pressable[] {
  return elementsOf(blocks).flatMap(({ block, element }) => {
    const actionId = textOf(element.action_id);
    const pressable = ({ text, value }: Obj, id: string): Pressable => ({
      blockId: textOf(block.block_id),
      actionId,
      label: textOf(objOf(text).text),
      value: textOf(value),
      id,
    });
    if (element.type === "button") return [pressable(element, actionId)];
    if (element.type !== "overflow") return [];
    return objsOf(element.options).map((entry) => pressable(entry, actionId + entryMark + textOf(entry.value)));
  });
}
